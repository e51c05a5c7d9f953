package sh.crit.e2d.db.internal.model;

import java.util.Optional;
import java.util.Set;

/**
 * Converts values of a Java type to their stored form. Never called with null, because null fields
 * are omitted.
 */
public sealed interface ValueType permits Scalar, ContainerType, Struct {
  /** Returns the name of the type in the table's description. */
  String describe();

  /** Returns the name of the type for messages. */
  default String name() {
    return describe();
  }

  /**
   * Returns the type of the embedded objects, even inside a collection; empty if there are none.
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
   * Copies the fields that this type lacks from the stored form of the old value to that of the new
   * value.
   *
   * @param place the path of the value, followed by a dot
   * @param others the paths of those fields
   */
  default Object complete(Object before, Object after, String place, Set<String> others) {
    return after;
  }

  /** Whether a value that {@link #fromDocument} has returned is immutable. */
  boolean isImmutable(Object value);

  /**
   * Returns the value of a field that the document lacks: zero for a primitive type, an empty
   * Optional for an Optional, and otherwise null.
   */
  Object missing();
}
