package sh.crit.e2d.db.internal.model;

import java.util.Optional;
import java.util.Set;

/**
 * Converts the values of a Java type to and from their stored form, which is the value in a row's
 * document. The conversions are never called with null, because null fields are omitted.
 */
public sealed interface ValueType permits Scalar, ContainerType, Struct {
  /** Returns the name of the type in the table's description. */
  String describe();

  /** Returns the name of the type for messages. */
  default String name() {
    return describe();
  }

  /**
   * Returns the type of the objects that this type is or contains; empty if it has only scalars.
   */
  default Optional<Struct> objects() {
    return Optional.empty();
  }

  /** Converts a value to its stored form. */
  Object toDocument(Object value);

  /**
   * Converts the stored form to a value.
   *
   * @throws RuntimeException if the argument is not something that {@link #toDocument} returns
   */
  Object fromDocument(Object stored);

  /**
   * Preserves the stored fields that this Java type lacks when a value is updated, by copying them
   * from the old stored form to the new one.
   *
   * @param place the path of the value in the row, followed by a dot
   * @param others the paths of the fields to preserve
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
