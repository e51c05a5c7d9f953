package sh.crit.e2d.db.internal.model;

import java.lang.reflect.Field;

/**
 * A field of a record or class.
 *
 * @param required whether the field is never null, because it has {@code @Required}, is part of the
 *     primary key, or is primitive
 * @param nonZero whether zero, false and empty values are refused
 */
public record FieldModel(
    String name,
    Field field,
    ValueType type,
    boolean required,
    boolean encrypted,
    boolean nonZero) {
  /** Reads the field of an object. */
  public Object get(Object holder) {
    try {
      return field.get(holder);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(field + " was accessible a moment ago", e);
    }
  }

  void set(Object holder, Object value) {
    try {
      field.set(holder, value);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(field + " was accessible a moment ago", e);
    }
  }
}
