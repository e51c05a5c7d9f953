package sh.crit.e2d.db.internal.model;

import com.google.protobuf.ByteString;
import java.util.function.Function;

/**
 * The type of a single, sortable value.
 *
 * @param name the type's name for messages, which distinguishes an application's own type from its
 *     stored form
 * @param java the class of the values
 * @param order converts the stored form to the part of a key
 * @param missing zero for primitive types, else null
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

  /** Converts the stored form to the part of a key, which sorts like the value. */
  public ByteString partOfStored(Object stored) {
    return order.apply(stored);
  }

  /**
   * Parses the text form of a value in a document.
   *
   * @throws RuntimeException if it is invalid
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
