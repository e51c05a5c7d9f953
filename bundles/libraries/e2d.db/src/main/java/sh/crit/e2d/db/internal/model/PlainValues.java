package sh.crit.e2d.db.internal.model;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.key.Parts;

/** Converts values that e2db for Go has written to the stored form that this library uses. */
public final class PlainValues {
  /** The year of Go's zero time, which means that no time is set. */
  private static final int NO_YEAR = 1;

  private static final Set<String> TIMES =
      Set.of("instant", "date", "time", "datetime", "offset-datetime", "zoned-datetime");

  /** Seconds from the year 1 to 1970. */
  private static final long TO_1970 = 62_135_596_800L;

  private PlainValues() {}

  /** The fields of an embedded Go struct, which is recognized by a field named like its type. */
  public record Embedded(Map<?, ?> values) {}

  /**
   * Returns the values with the fields of embedded Go structs moved to the top level, unless the
   * Java type has a field for the struct itself. If an outer field has the same name, the moved
   * field is prefixed with the name of its struct.
   */
  public static Map<String, Object> promoted(Struct type, Map<?, ?> values) {
    Map<String, Object> all = new LinkedHashMap<>();
    values.forEach((name, value) -> all.put((String) name, value));
    for (String name : unknown(type, values)) {
      if (all.get(name) instanceof Embedded inner) {
        all.remove(name);
        promoted(type, inner.values())
            .forEach(
                (field, of) -> all.put(all.containsKey(field) ? name + "_" + field : field, of));
      }
    }
    return all;
  }

  /**
   * Converts a Go row to its stored form. Field names are matched ignoring case and underscores.
   *
   * @throws E2dbException BAD_VALUE if a value does not fit the type of its field
   */
  public static Map<String, Object> document(Struct type, Map<?, ?> values) {
    Map<String, Object> byName = new LinkedHashMap<>();
    promoted(type, values).forEach((name, value) -> byName.put(plain(name), value));
    Map<String, Object> document = new LinkedHashMap<>();
    for (FieldModel field : type.fields()) {
      Object value = byName.get(plain(field.name()));
      try {
        Object stored = value == null ? null : stored(field.type(), value);
        if (stored != null) {
          // Read the value back, which is the only way to check that a string is valid for the
          // type.
          field.type().fromDocument(stored);
          document.put(field.name(), stored);
        }
      } catch (E2dbException e) {
        throw e;
      } catch (RuntimeException e) {
        throw new E2dbException(
            Reason.BAD_VALUE,
            type.java().getSimpleName() + "." + field.name(),
            "is "
                + field.type().describe()
                + ", which cannot be converted from "
                + (value instanceof byte[] ? "bytes" : value)
                + ": "
                + e.getMessage(),
            e);
      }
    }
    return document;
  }

  private static String plain(String name) {
    return name.replace("_", "").toLowerCase(Locale.ROOT);
  }

  private static Object stored(ValueType type, Object value) {
    if (value instanceof Embedded inner) {
      return stored(type, inner.values());
    }
    if (type instanceof ContainerType.OfOptional optional) {
      return isZero(value) ? null : stored(optional.held(), value);
    }
    if (type instanceof ContainerType.OfCollection many) {
      List<Object> elements = new ArrayList<>();
      ((List<?>) value).forEach(element -> elements.add(stored(many.held(), element)));
      return elements;
    }
    if (type instanceof ContainerType.OfMap map) {
      Map<String, Object> elements = new LinkedHashMap<>();
      ((Map<?, ?>) value)
          .forEach((key, element) ->
              elements.put(
                  key instanceof Number ? key.toString() : (String) key,
                  stored(map.held(), element)));
      return elements;
    }
    return type instanceof Struct struct
        ? document(struct, (Map<?, ?>) value)
        : scalar((Scalar) type, value);
  }

  /** Whether a value is Go's zero value, which cannot be distinguished from an absent value. */
  private static boolean isZero(Object value) {
    return List.of(false, 0L, 0.0, "", List.of()).contains(value);
  }

  private static Object scalar(Scalar type, Object value) {
    String wanted = type.describe();
    if (value instanceof OffsetDateTime time) {
      return time.getYear() == NO_YEAR ? null : time(wanted, time);
    }
    if (value instanceof byte[] bytes) {
      // A Go *time.Time arrives as undecoded bytes, because its type has no name in the gob stream.
      return TIMES.contains(wanted) ? scalar(type, time(bytes)) : bytes(wanted, bytes);
    }
    if (value instanceof List<?> elements) {
      ByteBuffer bytes = ByteBuffer.allocate(elements.size());
      elements.forEach(element -> bytes.put(((Long) element).byteValue()));
      return bytes(wanted, bytes.array());
    }
    return switch (wanted) {
      case "bytes" -> bytes(wanted, value.toString().getBytes(StandardCharsets.UTF_8));
      case "float64", "float32" -> ((Number) value).doubleValue();
      case "duration" -> Duration.ofNanos((Long) value).toString();
      case "int64" -> value instanceof BigInteger unsigned ? unsigned.longValue() : value;
      case "integer" -> value.toString();
      case "decimal" -> new BigDecimal(value.toString()).toString();
      default -> value;
    };
  }

  private static Object time(String wanted, OffsetDateTime time) {
    return switch (wanted) {
      case "instant" -> time.toInstant().toString();
      case "date" -> time.toLocalDate().toString();
      case "time" -> time.toLocalTime().toString();
      case "datetime" -> time.toLocalDateTime().toString();
      case "zoned-datetime" -> time.toZonedDateTime().toString();
      default -> time.toString();
    };
  }

  private static Object bytes(String wanted, byte[] bytes) {
    return switch (wanted) {
      case "bytes" -> Base64.getEncoder().encodeToString(bytes);
      case "address" -> address(bytes);
      case "uuid" -> {
        ByteBuffer halves = ByteBuffer.wrap(bytes);
        yield new UUID(halves.getLong(), halves.getLong()).toString();
      }
      default ->
          // Reject invalid UTF-8: two byte arrays must not become the same string, which may be a
          // key.
          Parts.ofUtf8(bytes)
              .orElseThrow(() ->
                  new IllegalArgumentException("they are not UTF-8; make the field a byte[]"));
    };
  }

  /**
   * Decodes Go's binary time format: a version, seconds since the year 1, nanoseconds, and the
   * offset in minutes, which is -1 for UTC.
   */
  public static OffsetDateTime time(byte[] bytes) {
    ByteBuffer written = ByteBuffer.wrap(bytes);
    int version = written.get();
    if (version != 1 && version != 2) {
      throw new IllegalArgumentException("they are not a Go time value");
    }
    Instant instant = Instant.ofEpochSecond(written.getLong() - TO_1970, written.getInt());
    int minutes = written.getShort();
    return instant.atOffset(ZoneOffset.ofTotalSeconds(minutes == -1 ? 0 : minutes * 60));
  }

  private static String address(byte[] bytes) {
    try {
      return InetAddress.getByAddress(bytes).getHostAddress();
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("they are not an IP address", e);
    }
  }

  /** Returns the names of the values for which the type has no field. */
  public static List<String> unknown(Struct type, Map<?, ?> values) {
    return values.keySet().stream()
        .map(String.class::cast)
        .filter(name -> {
          Optional<FieldModel> same =
              type.fields().stream().filter(f -> plain(f.name()).equals(plain(name))).findFirst();
          return same.isEmpty();
        })
        .toList();
  }
}
