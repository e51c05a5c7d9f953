package sh.crit.e2d.db.internal.model;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.key.Parts;

/**
 * The path to a field of a row, or to a field of an object that is embedded in the row.
 *
 * @param owner the name of the row's type or table, for messages
 * @param name the names of the fields on the path, joined by dots
 * @param leaf the type of the last field, with any Optional unwrapped
 * @param nullable whether a row may have no value at this path
 * @param encrypted whether the value is in an encrypted field. If whole rows are encrypted, this is
 *     also true for indexed paths outside the primary key
 */
public record FieldPath(
    String owner,
    String name,
    List<String> steps,
    ValueType leaf,
    boolean nullable,
    boolean encrypted) {
  /**
   * A key part is the sortable encoding of a value that is used in etcd keys. Types without a sort
   * order have no such encoding, so all their values use this placeholder.
   */
  private static final ByteString SOMETHING = Parts.text("");

  /** Returns the path with that name, empty if there is no such field. */
  static Optional<FieldPath> of(String owner, Struct root, String name) {
    List<String> steps = List.of(name.split("\\.", -1));
    ValueType at = root;
    boolean nullable = false;
    boolean encrypted = false;
    for (String step : steps) {
      if (at instanceof ContainerType.OfMap map) {
        at = map.held();
        nullable = true;
      } else {
        Optional<FieldModel> field =
            at instanceof Struct struct ? struct.field(step) : Optional.empty();
        if (field.isEmpty()) {
          return Optional.empty();
        }
        nullable |= !field.get().required();
        encrypted |= field.get().encrypted();
        at = field.get().type();
      }
      at = at instanceof ContainerType.OfOptional optional ? optional.held() : at;
    }
    return Optional.of(new FieldPath(owner, name, steps, at, nullable, encrypted));
  }

  FieldPath asEncrypted() {
    return new FieldPath(owner, name, steps, leaf, nullable, true);
  }

  /** Whether the field is a collection. */
  public boolean collection() {
    return leaf instanceof ContainerType.OfCollection;
  }

  /**
   * Returns the type of the field, or of its elements if it is a collection. Empty if values of
   * that type cannot be compared.
   */
  public Optional<Scalar> scalar() {
    ValueType type = leaf instanceof ContainerType.OfCollection many ? many.held() : leaf;
    return type instanceof Scalar scalar ? Optional.of(scalar) : Optional.empty();
  }

  /**
   * Returns the field's value in a document, which is a row in stored form; null if it has none.
   */
  public Object in(Map<?, ?> document) {
    return in(document, steps);
  }

  private static Object in(Map<?, ?> document, List<String> steps) {
    Object at = document;
    for (String step : steps) {
      if (!(at instanceof Map<?, ?> map)) {
        return null;
      }
      at = map.get(step);
    }
    return at;
  }

  /** Returns the object that contains the field, or null if there is none. */
  private Object holder(Map<?, ?> document) {
    return in(document, steps.subList(0, steps.size() - 1));
  }

  /**
   * Returns the key part for the field's value, or {@link Parts#NULL} for null. A missing primitive
   * field counts as zero, as it does when the row is read.
   */
  public ByteString part(Map<?, ?> document) {
    ByteString part = storedPart(document);
    return part.equals(Parts.NULL) && holder(document) != null ? unset() : part;
  }

  /** Returns the key part for the stored value, or {@link Parts#NULL} if there is none. */
  ByteString storedPart(Map<?, ?> document) {
    Object stored = in(document);
    return stored == null ? Parts.NULL : part(stored);
  }

  /**
   * Returns the key part that applies when no value is stored: zero for a primitive field, because
   * rows may be older than the field, and otherwise {@link Parts#NULL}.
   */
  public ByteString unset() {
    return leaf.missing() == null ? Parts.NULL : part(zero());
  }

  private Object zero() {
    return leaf.toDocument(leaf.missing());
  }

  /**
   * Stores zero in a primitive field that has no value, and returns whether the document changed.
   */
  @SuppressWarnings("unchecked")
  boolean fill(Map<String, Object> document) {
    boolean lacking =
        leaf.missing() != null && in(document) == null && holder(document) instanceof Map;
    if (lacking) {
      ((Map<String, Object>) holder(document)).put(steps.get(steps.size() - 1), zero());
    }
    return lacking;
  }

  private ByteString part(Object stored) {
    if (scalar().isEmpty()) {
      return SOMETHING;
    }
    Scalar scalar = scalar().get();
    try {
      return scalar.partOfStored(stored);
    } catch (RuntimeException e) {
      throw new E2dbException(
          Reason.BAD_DATA,
          owner + "." + name,
          "is stored as "
              + stored.getClass().getSimpleName()
              + " where "
              + scalar.describe()
              + " should be; correct or delete the row",
          encrypted ? null : e);
    }
  }

  /**
   * Returns the key parts of a collection's distinct elements, or the one key part of any other
   * field.
   */
  public List<ByteString> parts(Map<?, ?> document) {
    if (!collection()) {
      return List.of(part(document));
    }
    Object stored = in(document);
    return stored == null
        ? List.of()
        : ((List<?>) stored).stream().map(element -> part(element)).distinct().toList();
  }
}
