package sh.crit.e2d.db.internal.codec;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.model.FieldModel;
import sh.crit.e2d.db.internal.model.TableModel;

/**
 * The functions that migrate rows from older versions to the model's current version.
 *
 * @param steps the functions, keyed by the version that they migrate from
 */
record Migrations(TableModel model, Map<Integer, UnaryOperator<Map<String, Object>>> steps) {

  /**
   * Migrates a row.
   *
   * @param from the model version with which the row was written
   * @throws E2dbException BAD_VALUE if a function returns null, a row with another key, or a row
   *     that does not fit the model
   */
  Map<String, Object> apply(Map<String, Object> document, int from) {
    Map<String, Object> at = document;
    int last = 0;
    for (int version = from; version < model.version(); version++) {
      UnaryOperator<Map<String, Object>> step = steps.get(version);
      if (step != null) {
        at = apply(step, at, version);
        last = version;
      }
    }
    if (last > 0) {
      mustFit(at, last);
    }
    return at;
  }

  /** Whether there is a migration from any older version. */
  boolean any() {
    return steps.keySet().stream().anyMatch(from -> from < model.version());
  }

  /** Throws if the model cannot read or write a migrated row, so that the row is never stored. */
  private void mustFit(Map<String, Object> row, int version) {
    try {
      model.struct().toDocument(model.struct().fromDocument(row));
    } catch (E2dbException e) {
      throw new E2dbException(
          Reason.BAD_VALUE,
          e.subject(),
          "the migration from version "
              + version
              + " returns a wrong row "
              + model.keyText(row)
              + ": "
              + e.getMessage().substring(e.subject().length() + 2),
          e);
    }
  }

  private Map<String, Object> apply(
      UnaryOperator<Map<String, Object>> step, Map<String, Object> document, int version) {
    String key = model.keyText(document);
    Set<String> before = Set.copyOf(document.keySet());
    Map<String, Object> result = run(step, document, key, version);
    if (result == null) {
      throw bad(version, "returns null for the row " + key + "; return the changed document");
    }
    // A migration does not move the row or its index entries, so a new key could not be found.
    if (!model.keyText(result).equals(key)) {
      throw bad(
          version,
          "gives the row "
              + key
              + " the key "
              + model.keyText(result)
              + "; keep the key, or copy the rows to another table");
    }
    if (version == model.version() - 1) {
      mustKnow(result, before, version);
    }
    return object(result);
  }

  /**
   * Runs a migration. Its exception is rethrown unchanged, with a suppressed exception that
   * identifies the row.
   */
  private Map<String, Object> run(
      UnaryOperator<Map<String, Object>> step,
      Map<String, Object> document,
      String key,
      int version) {
    try {
      return step.apply(document);
    } catch (RuntimeException e) {
      if (e.getSuppressed().length == 0) {
        e.addSuppressed(
            bad(version, "fails for the row " + key + "; correct it, and open the table again"));
      }
      throw e;
    }
  }

  /**
   * Throws if a migration has added a field that the model lacks, which suggests a typo. Unknown
   * fields that the row already had are ignored.
   */
  private void mustKnow(Map<String, Object> row, Set<String> before, int version) {
    row.forEach((name, value) -> {
      if (value != null && !before.contains(name) && model.struct().field(name).isEmpty()) {
        throw bad(
            version,
            "sets the field "
                + name
                + ", which the model lacks; use one of "
                + model.struct().fields().stream().map(FieldModel::name).toList());
      }
    });
  }

  private E2dbException bad(int version, String what) {
    return new E2dbException(
        Reason.BAD_VALUE, model.typeName(), "the migration from version " + version + " " + what);
  }

  /**
   * Returns a copy in which numbers are converted to Long and Double, the types that documents use.
   */
  private static Map<String, Object> object(Map<?, ?> document) {
    Map<String, Object> plain = new LinkedHashMap<>();
    document.forEach((name, value) -> plain.put((String) name, value(value)));
    return plain;
  }

  private static Object value(Object value) {
    if (value instanceof Integer || value instanceof Short || value instanceof Byte) {
      return ((Number) value).longValue();
    }
    if (value instanceof Float number) {
      return number.doubleValue();
    }
    if (value instanceof Map<?, ?> map) {
      return object(map);
    }
    return value instanceof List<?> list ? list.stream().map(Migrations::value).toList() : value;
  }
}
