package sh.crit.e2d.db.internal.go;

import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.db.internal.key.Parts;
import sh.crit.e2d.db.internal.model.PlainValues;

/**
 * Reads one value written by Go's {@code encoding/gob} package, using the type descriptions in the
 * stream. A struct becomes a map of its fields, in which omitted fields have Go's zero value.
 * Numbers become Long or Double, slices become lists, and times become OffsetDateTime. Values of
 * other types that encode themselves stay bytes.
 */
final class GobReader {
  private static final int BOOL = 1;
  private static final int INT = 2;
  private static final int UINT = 3;
  private static final int FLOAT = 4;
  private static final int BYTES = 5;
  private static final int STRING = 6;
  private static final int COMPLEX = 7;
  private static final int INTERFACE = 8;

  /** The built-in types that gob uses to describe types, by their type IDs. */
  private static final Map<Integer, Type> DESCRIPTIONS =
      Map.of(
          16,
          new Type.Struct(
              List.of(
                  new Field("array", 17),
                  new Field("slice", 19),
                  new Field("struct", 20),
                  new Field("map", 23),
                  new Field("gobEncoder", 24),
                  new Field("binaryMarshaler", 24),
                  new Field("textMarshaler", 24))),
          17,
          new Type.Struct(
              List.of(new Field("common", 18), new Field("elem", INT), new Field("len", INT))),
          18,
          new Type.Struct(List.of(new Field("name", STRING), new Field("id", INT))),
          19,
          new Type.Struct(List.of(new Field("common", 18), new Field("elem", INT))),
          20,
          new Type.Struct(List.of(new Field("common", 18), new Field("fields", 22))),
          21,
          new Type.Struct(List.of(new Field("name", STRING), new Field("id", INT))),
          22,
          new Type.Many(21),
          23,
          new Type.Struct(
              List.of(new Field("common", 18), new Field("key", INT), new Field("elem", INT))),
          24,
          new Type.Struct(List.of(new Field("common", 18))));

  private static final int DESCRIPTION = 16;

  private final ByteBuffer in;
  private final Map<Integer, Type> types = new HashMap<>(DESCRIPTIONS);

  private record Field(String name, int type) {}

  /** A type other than gob's basic types. */
  private sealed interface Type {
    record Struct(String name, List<Field> fields) implements Type {
      Struct(List<Field> fields) {
        this("", fields);
      }
    }

    record Many(int element) implements Type {}

    record Pairs(int key, int element) implements Type {}

    record ByMethod(String name) implements Type {}
  }

  private GobReader(byte[] stream) {
    in = ByteBuffer.wrap(stream);
  }

  /**
   * Reads the value.
   *
   * @throws IllegalArgumentException if the stream is not in gob format, or is truncated
   */
  static Object read(byte[] stream) {
    try {
      return new GobReader(stream).message();
    } catch (BufferUnderflowException | ClassCastException | NullPointerException e) {
      throw new IllegalArgumentException("is not a Go gob value", e);
    }
  }

  private Object message() {
    while (true) {
      long length = unsigned();
      if (length <= 0 || length > in.remaining()) {
        throw new IllegalArgumentException("is not a complete Go gob value");
      }
      int type = (int) signed();
      if (type >= 0) {
        if (!(types.get(type) instanceof Type.Struct)) {
          in.get();
        }
        return value(type);
      }
      types.put(-type, described((Map<?, ?>) value(DESCRIPTION)));
    }
  }

  private static Type described(Map<?, ?> wire) {
    if (wire.get("struct") instanceof Map<?, ?> struct) {
      return new Type.Struct(
          (String) ((Map<?, ?>) struct.get("common")).get("name"),
          ((List<?>) struct.get("fields"))
              .stream()
                  .map(Map.class::cast)
                  .map(field -> new Field((String) field.get("name"), number(field.get("id"))))
                  .toList());
    }
    if (wire.get("map") instanceof Map<?, ?> map) {
      return new Type.Pairs(number(map.get("key")), number(map.get("elem")));
    }
    for (String many : List.of("array", "slice")) {
      if (wire.get(many) instanceof Map<?, ?> of) {
        return new Type.Many(number(of.get("elem")));
      }
    }
    for (Object own : wire.values()) {
      if (own instanceof Map<?, ?> byMethod) {
        return new Type.ByMethod((String) ((Map<?, ?>) byMethod.get("common")).get("name"));
      }
    }
    throw new IllegalArgumentException("describes a type that is unknown here");
  }

  private static int number(Object value) {
    return ((Long) value).intValue();
  }

  private Object value(int type) {
    return switch (type) {
      case BOOL -> unsigned() != 0;
      case INT -> signed();
      case UINT -> natural(unsigned());
      case FLOAT -> Double.longBitsToDouble(Long.reverseBytes(unsigned()));
      case BYTES -> bytes();
      case STRING -> text(bytes());
      case COMPLEX, INTERFACE ->
          throw new IllegalArgumentException("has a complex number or an interface");
      default -> composed(types.get(type));
    };
  }

  private static Object natural(long bits) {
    return bits < 0 ? new BigInteger(Long.toUnsignedString(bits)) : (Object) bits;
  }

  /**
   * Decodes a Go string, which can contain any bytes. Returns a String if they are valid UTF-8, and
   * otherwise the byte array.
   */
  private static Object text(byte[] bytes) {
    Optional<String> text = Parts.ofUtf8(bytes);
    return text.isPresent() ? text.get() : bytes;
  }

  private Object composed(Type type) {
    if (type instanceof Type.Struct struct) {
      return struct(struct);
    }
    if (type instanceof Type.Many many) {
      List<Object> values = new ArrayList<>();
      for (long left = unsigned(); left > 0; left--) {
        values.add(value(many.element()));
      }
      return values;
    }
    if (type instanceof Type.Pairs pairs) {
      Map<Object, Object> values = new LinkedHashMap<>();
      for (long left = unsigned(); left > 0; left--) {
        Object key = value(pairs.key());
        values.put(key, value(pairs.element()));
      }
      return values;
    }
    if (type instanceof Type.ByMethod own) {
      byte[] written = bytes();
      return own.name().equals("Time") ? PlainValues.time(written) : written;
    }
    throw new IllegalArgumentException("has a type that it does not describe");
  }

  private Map<String, Object> struct(Type.Struct type) {
    Map<String, Object> values = new LinkedHashMap<>();
    type.fields().forEach(field -> values.put(field.name(), zero(field.type())));
    int at = -1;
    for (long delta = unsigned(); delta != 0; delta = unsigned()) {
      at += (int) delta;
      if (at < 0 || at >= type.fields().size()) {
        throw new IllegalArgumentException("has a field that its type does not have");
      }
      Field field = type.fields().get(at);
      Object value = value(field.type());
      // gob does not flag embedded structs. The only sign is that the field is named like its type.
      boolean embedded =
          types.get(field.type()) instanceof Type.Struct inner && inner.name().equals(field.name());
      values.put(field.name(), embedded ? new PlainValues.Embedded((Map<?, ?>) value) : value);
    }
    return values;
  }

  /**
   * Returns the value of a field that the stream omits, which is Go's zero value. An omitted struct
   * becomes null, because gob does not distinguish a struct from a pointer to it.
   */
  private Object zero(int type) {
    return switch (type) {
      case BOOL -> false;
      case INT, UINT -> 0L;
      case FLOAT -> 0.0;
      case STRING -> "";
      default -> types.get(type) instanceof Type.Many ? List.of() : null;
    };
  }

  private byte[] bytes() {
    long length = unsigned();
    if (length < 0 || length > in.remaining()) {
      throw new IllegalArgumentException("is a truncated Go gob value");
    }
    byte[] read = new byte[(int) length];
    in.get(read);
    return read;
  }

  /**
   * Reads an unsigned integer. A value below 128 is a single byte; any other is the negated byte
   * count followed by those bytes.
   */
  private long unsigned() {
    int first = in.get();
    if (first >= 0) {
      return first;
    }
    long value = 0;
    for (int left = -first; left > 0; left--) {
      value = value << Byte.SIZE | (in.get() & 0xff);
    }
    return value;
  }

  /** Reads a signed integer. The lowest bit indicates whether the other bits are inverted. */
  private long signed() {
    long value = unsigned();
    return (value & 1) == 0 ? value >>> 1 : ~(value >>> 1);
  }
}
