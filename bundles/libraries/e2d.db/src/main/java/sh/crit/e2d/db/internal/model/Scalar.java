package sh.crit.e2d.db.internal.model;

import com.google.protobuf.ByteString;
import java.util.function.Function;

/**
 * The type of a single, sortable value.
 *
 * @param name the type's name for messages; for a type with a converter, the name of the
 *     application's class rather than of the stored type
 * @param java the class of the values
 * @param order converts a stored value to its sortable encoding in etcd keys
 * @param missing the value of a field that a row lacks: zero for primitive types, otherwise null
 */
public record Scalar(
    String describe,
    String name,
    Class<?> java,
    Function<Object, Object> writer,
    Function<Object, Object> reader,
    Function<Object, ByteString> order,
    Object missing)
    implements ValueType {

  @Override
  public Object toDocument(Object value) {
    return writer.apply(value);
  }

  @Override
  public Object fromDocument(Object stored) {
    return reader.apply(stored);
  }

  /**
   * True only for built-in types other than byte[], because an application's own type may be
   * mutable.
   */
  @Override
  public boolean isImmutable(Object value) {
    return java != byte[].class && Scalars.of(java).isPresent();
  }

  /** Converts a stored value to its encoding in etcd keys, which sorts like the value. */
  public ByteString partOfStored(Object stored) {
    return order.apply(stored);
  }

  /**
   * Parses a value from the text of its stored form.
   *
   * @throws RuntimeException if the text is invalid
   */
  public Object ofText(String text) {
    return reader.apply(
        switch (describe) {
          case "int8", "int16", "int32", "int64" -> Long.valueOf(text);
          case "bool" -> truth(text);
          default -> text;
        });
  }

  private static Boolean truth(String text) {
    if (!text.equals("true") && !text.equals("false")) {
      throw new IllegalArgumentException(text + " must be true or false");
    }
    return Boolean.valueOf(text);
  }

  Scalar orElse(Object zero) {
    return new Scalar(describe, name, java, writer, reader, order, zero);
  }
}
