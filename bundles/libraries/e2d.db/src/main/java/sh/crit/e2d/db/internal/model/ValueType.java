package sh.crit.e2d.db.internal.model;

import java.util.Optional;
import java.util.Set;

/**
 * Converts values of a Java type to their stored form. Never called with null, because null fields
 * are omitted.
 */
public sealed interface ValueType permits Scalar, ContainerType, Struct {
  /** Returns its name for the table's description. */
  String describe();

  /** Returns its name for messages. */
  default String name() {
    return describe();
  }

  /**
   * Returns the type of the embedded objects, also of those in a collection; empty if there are
   * none.
   */
  default Optional<Struct> objects() {
    return Optional.empty();
  }

  /** Converts a value to its stored form. */
  Object toDocument(Object value);

  /**
   * Converts the stored form to a value.
   *
   * @throws RuntimeException if {@link #toDocument} cannot have written it
   */
  Object fromDocument(Object stored);

  /**
   * Adds to the stored form of a new value what the former one has in fields that this type lacks.
   *
   * @param place the path of the value, with a dot behind it
   * @param others the paths of those fields
   */
  default Object complete(Object before, Object after, String place, Set<String> others) {
    return after;
  }

  /** Whether nobody can change a value that {@link #fromDocument} has returned. */
  boolean isImmutable(Object value);

  /**
   * Returns the value of a field that is not in the document: null, zero for a primitive type, an
   * empty optional.
   */
  Object missing();
}
