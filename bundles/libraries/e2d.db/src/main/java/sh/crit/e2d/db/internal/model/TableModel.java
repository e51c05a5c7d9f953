package sh.crit.e2d.db.internal.model;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.ArgumentChecks;
import sh.crit.e2d.db.internal.key.KeyBytes;

/**
 * The model of a table.
 *
 * @param key the fields of the primary key
 * @param increment the auto-increment field
 * @param changes the field that counts the changes of a row
 * @param expires the field with the time after which a row is deleted
 * @param encrypted whether whole rows are encrypted
 */
public record TableModel(
    String name,
    int version,
    Struct struct,
    List<FieldPath> key,
    Optional<FieldModel> increment,
    Optional<FieldModel> changes,
    Optional<FieldModel> expires,
    List<IndexModel> indexes,
    boolean encrypted) {

  /**
   * Returns the simple name of the class, for messages, or the name of the table if there is no
   * class.
   */
  public String typeName() {
    return struct.java() == Map.class ? name : struct.java().getSimpleName();
  }

  /** Returns the encoded primary key of a row, without the table's key prefix. */
  public ByteString keyOf(Map<String, Object> document) {
    List<ByteString> parts = new ArrayList<>(key.size());
    for (FieldPath field : key) {
      parts.add(part(field, field.in(document)));
    }
    return KeyBytes.join(parts);
  }

  /** Returns the values of a row's primary key as text, for messages. */
  public String keyText(Map<String, Object> document) {
    return key.stream()
        .map(field -> String.valueOf(field.in(document)))
        .collect(Collectors.joining(", "));
  }

  private ByteString part(FieldPath field, Object stored) {
    if (stored == null) {
      throw new E2dbException(
          Reason.BAD_VALUE, typeName() + "." + field.name(), "is null in a primary key; set it");
    }
    try {
      return field.scalar().orElseThrow().partOfStored(stored);
    } catch (IllegalArgumentException e) {
      throw new E2dbException(Reason.BAD_VALUE, typeName() + "." + field.name(), e.getMessage(), e);
    }
  }

  /**
   * Returns the encoded primary key for these values of the key fields.
   *
   * @throws E2dbException BAD_QUERY if the number or the types of the values are wrong
   */
  public ByteString keyOf(Object... values) {
    // Use one cheap check for all errors, because building the error messages costs more than
    // building the key.
    if (values == null || values.length != key.size() || Arrays.asList(values).contains(null)) {
      throw badKey(values);
    }
    List<ByteString> parts = new ArrayList<>(values.length);
    for (int i = 0; i < values.length; i++) {
      parts.add(Operands.part(this, key.get(i), values[i]));
    }
    return KeyBytes.join(parts);
  }

  private E2dbException badKey(Object... values) {
    ArgumentChecks.notNullInQuery(values, typeName(), "the values of " + names(key));
    if (values.length != key.size()) {
      return new E2dbException(
          Reason.BAD_QUERY,
          typeName(),
          "its key has "
              + key.size()
              + (key.size() == 1 ? " value" : " values")
              + ", but "
              + values.length
              + (values.length == 1 ? " was" : " were")
              + " given: it is "
              + names(key));
    }
    String missing = key.get(Arrays.asList(values).indexOf(null)).name();
    return new E2dbException(
        Reason.BAD_QUERY,
        typeName() + "." + missing,
        "the argument is null; pass its value; keys have no null");
  }

  /** Returns the encoded primary key of a row, given as the Java object that was read. */
  public ByteString keyOfRow(Object row) {
    return keyOf(
        key.stream().map(field -> struct.field(field.name()).orElseThrow().get(row)).toArray());
  }

  private static List<String> names(List<FieldPath> fields) {
    return fields.stream().map(FieldPath::name).toList();
  }

  /**
   * Returns the field with that name.
   *
   * @throws E2dbException BAD_QUERY if there is none
   */
  public FieldPath path(String path) {
    return FieldPath.of(typeName(), struct, path)
        .orElseThrow(() ->
            new E2dbException(
                Reason.BAD_QUERY,
                typeName() + "." + path,
                "there is no such field; the fields are "
                    + struct.fields().stream().map(FieldModel::name).toList()));
  }

  /**
   * Stores zero in each indexed primitive field that a row lacks, so that the indexes sort the row
   * correctly. A row lacks the fields that were added after it was written. Fields of a unique
   * constraint are skipped, because a constraint only applies to stored values.
   *
   * @return whether the row lacked any such field
   */
  public boolean fill(Map<String, Object> document) {
    Set<FieldPath> fields = new LinkedHashSet<>();
    indexes.stream().filter(index -> !index.unique()).forEach(i -> fields.addAll(i.fields()));
    indexes.stream().filter(IndexModel::unique).forEach(i -> fields.removeAll(i.fields()));
    return fields.stream().filter(field -> field.fill(document)).count() > 0;
  }
}
