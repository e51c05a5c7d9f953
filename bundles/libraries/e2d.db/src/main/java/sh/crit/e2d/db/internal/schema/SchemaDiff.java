package sh.crit.e2d.db.internal.schema;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The differences between a model and the table in etcd, grouped by what each change requires. */
final class SchemaDiff {
  private static final Map<String, Integer> WIDTH =
      Map.of("int8", 1, "int16", 2, "int32", 3, "int64", 4, "float32", 11, "float64", 12);

  private static final int REALS = 10;

  private final Description stored;
  private final Description model;

  /** Changes that require copying the rows to another table. */
  private final List<String> impossible = new ArrayList<>();

  /** Changes that need a higher version and a migration. */
  private final List<String> migration = new ArrayList<>();

  /** Changes that need a higher version. */
  private final List<String> version = new ArrayList<>();

  /** Changes that are always possible. */
  private final List<String> additions = new ArrayList<>();

  private final Set<String> newIndexes = new LinkedHashSet<>();
  private final Set<String> oldIndexes = new LinkedHashSet<>();

  SchemaDiff(Description stored, Description model) {
    this.stored = stored;
    this.model = model;
    same("the codec", stored.codec(), model.codec());
    same("the primary key", stored.key(), model.key());
    same("the encrypted fields", stored.encrypted(), model.encrypted());
    if (!stored.increment().equals(model.increment())) {
      version.add(
          "the numbered field is '"
              + stored.increment()
              + "' in etcd, '"
              + model.increment()
              + "' in the model");
    }
    fields();
    indexes();
  }

  private void same(String what, Object before, Object after) {
    if (!before.equals(after)) {
      impossible.add(what + ": " + before + " in etcd, " + after + " in the model");
    }
  }

  private void fields() {
    stored
        .fields()
        .forEach((name, type) -> {
          String now = model.fields().get(name);
          if (now == null) {
            // The field may have been renamed, and its values would be lost without a migration.
            migration.add("field " + name + " (" + type + ") is in etcd only");
          } else if (!now.equals(type)) {
            boolean wider = wider(type, now);
            (wider ? version : migration)
                .add("field " + name + " is " + type + " in etcd, " + now + " in the model");
          } else if (model.required().contains(name)
              && !stored.required().contains(name)
              && !stored.key().contains(name)) {
            migration.add("field " + name + " is required in the model only");
          } else if (stored.required().contains(name) && !model.required().contains(name)) {
            additions.add("field " + name + " is no longer required");
          }
        });
    model
        .fields()
        .forEach((name, type) -> {
          if (!stored.fields().containsKey(name)) {
            boolean must = model.required().contains(name) && isOfOldObjects(name);
            (must ? migration : additions)
                .add("field " + name + " (" + type + ") is in the model only");
          }
        });
  }

  /**
   * Whether existing rows may already contain the object that has this field. If the object is new
   * too, no row can contain it without the field.
   */
  private boolean isOfOldObjects(String field) {
    int dot = field.lastIndexOf('.');
    return dot < 0 || stored.fields().containsKey(field.substring(0, dot));
  }

  private static boolean wider(String before, String after) {
    Integer from = WIDTH.get(before);
    Integer to = WIDTH.get(after);
    return from != null && to != null && from < to && (from > REALS) == (to > REALS);
  }

  private void indexes() {
    stored
        .indexes()
        .forEach((name, of) -> {
          if (!Objects.equals(of, model.indexes().get(name))) {
            String now = model.indexes().getOrDefault(name, "gone");
            version.add("index " + name + " is " + of + " in etcd, " + now + " in the model");
            oldIndexes.add(Description.place(name, of));
          }
        });
    model
        .indexes()
        .forEach((name, of) -> {
          if (!Objects.equals(of, stored.indexes().get(name))) {
            newIndexes.add(name);
            if (!stored.indexes().containsKey(name)) {
              additions.add("index " + name + " is in the model only");
            }
          }
        });
  }

  List<String> impossible() {
    return impossible;
  }

  List<String> needMigration() {
    return migration;
  }

  List<String> needVersion() {
    return version;
  }

  boolean none() {
    return impossible.isEmpty()
        && migration.isEmpty()
        && version.isEmpty()
        && additions.isEmpty()
        && stored.version() == model.version();
  }

  /** Returns the indexes whose entries must be created. */
  Set<String> newIndexes() {
    return newIndexes;
  }

  /** Returns the key prefixes of the indexes whose existing entries must be deleted. */
  Set<String> oldIndexes() {
    return oldIndexes;
  }
}
