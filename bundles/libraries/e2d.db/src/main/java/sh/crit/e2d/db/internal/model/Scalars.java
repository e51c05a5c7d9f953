package sh.crit.e2d.db.internal.model;

import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import sh.crit.e2d.db.internal.key.Parts;

/** The types of single values that can be stored. */
final class Scalars {
  private static final Map<Class<?>, Scalar> BY_CLASS = new HashMap<>();

  static {
    numbers();
    texts();
    times();
  }

  private Scalars() {}

  /** Returns the scalar type for a Java class; empty if the class is not a supported scalar. */
  static Optional<Scalar> of(Class<?> type) {
    if (type.isEnum()) {
      return Optional.of(ofEnum(type));
    }
    return Optional.ofNullable(BY_CLASS.get(type));
  }

  /**
   * Returns the scalar for a type name in a table's description, or empty if there is none. Enums
   * are treated as strings.
   */
  static Optional<Scalar> named(String described) {
    String name = described.equals("enum") ? "string" : described;
    return BY_CLASS.values().stream()
        .filter(one -> one.describe().equals(name) && one.missing() == null)
        .findFirst();
  }

  private static void numbers() {
    whole("int64", Long.class, long.class, Long::valueOf, 0L);
    whole("int32", Integer.class, int.class, Math::toIntExact, 0);
    whole(
        "int16",
        Short.class,
        short.class,
        v -> (short) within(v, Short.MIN_VALUE, Short.MAX_VALUE),
        (short) 0);
    whole(
        "int8",
        Byte.class,
        byte.class,
        v -> (byte) within(v, Byte.MIN_VALUE, Byte.MAX_VALUE),
        (byte) 0);
    Scalar real =
        scalar("float64", Double.class, Scalars::real, Scalars::toDouble, Parts::floating);
    both(real, double.class, 0.0);
    Scalar small =
        scalar(
            "float32",
            Float.class,
            v -> real((double) v),
            stored -> (float) (double) toDouble(stored),
            v -> Parts.floating(v));
    both(small, float.class, 0.0f);
    both(
        scalar("bool", Boolean.class, v -> v, Boolean.class::cast, v -> Parts.ascii(v.toString())),
        boolean.class,
        false);
    ofText("integer", BigInteger.class, BigInteger::new, v -> Parts.decimal(new BigDecimal(v)));
    ofText("decimal", BigDecimal.class, BigDecimal::new, Parts::decimal);
  }

  private static void texts() {
    add(scalar("string", String.class, Parts::wellFormed, String.class::cast, Parts::text));
    both(
        scalar(
            "char",
            Character.class,
            v -> Parts.wellFormed(v.toString()),
            stored -> ((String) stored).charAt(0),
            v -> Parts.text(v.toString())),
        char.class,
        '\0');
    ofText("uuid", UUID.class, UUID::fromString, v -> Parts.ascii(v.toString()));
    ofText("uri", URI.class, URI::create, v -> Parts.text(v.toString()));
    ofText("path", Path.class, Path::of, v -> Parts.text(v.toString()));
    ofText("zone", ZoneId.class, ZoneId::of, v -> Parts.text(v.getId()));
    add(address(v -> withoutInterface(v.getHostAddress())));
    add(
        scalar(
            "bytes",
            byte[].class,
            v -> Base64.getEncoder().encodeToString(v),
            stored -> Base64.getDecoder().decode((String) stored),
            Parts::binary));
  }

  private static Scalar address(Function<InetAddress, Object> writer) {
    return new Scalar(
        "address",
        "address",
        InetAddress.class,
        value -> writer.apply((InetAddress) value),
        stored -> address((String) stored),
        stored -> part((String) stored),
        null);
  }

  /**
   * Encodes a stored IP address for use in an etcd key. An address with a network interface is not
   * parsed, because that interface may exist only on the machine that stored the address.
   */
  private static ByteString part(String address) {
    return Parts.text(address.indexOf('%') > 0 ? address : address(address).getHostAddress());
  }

  /**
   * Returns the type to use for a primary key field. In a primary key, an IP address keeps its
   * network interface, because existing rows have such keys.
   */
  static ValueType inKey(ValueType type) {
    return type.equals(BY_CLASS.get(InetAddress.class))
        ? address(InetAddress::getHostAddress)
        : type;
  }

  /** Parses an IP address literal, without a DNS lookup. */
  private static InetAddress address(String text) {
    if (text.indexOf(':') < 0 && !text.matches("[\\d.]+")) {
      throw new IllegalArgumentException("'" + text + "' is not an IP address");
    }
    try {
      return InetAddress.getByName(text);
    } catch (UnknownHostException e) {
      String plain = withoutInterface(text);
      if (!plain.equals(text)) {
        // Drop the network interface, which belongs to the machine that stored the address.
        return address(plain);
      }
      throw new IllegalArgumentException("'" + text + "' is not an IP address", e);
    }
  }

  /**
   * Removes the network interface, such as {@code %eth0}, from a link-local address, because the
   * interface is meaningful only on the local machine.
   */
  private static String withoutInterface(String address) {
    return address.replaceFirst("%.*", "");
  }

  private static void times() {
    ofTime("instant", Instant.class, Instant::parse, Parts::instant);
    ofTime("date", LocalDate.class, LocalDate::parse, Parts::date);
    ofText("time", LocalTime.class, LocalTime::parse, Parts::time);
    ofTime("datetime", LocalDateTime.class, LocalDateTime::parse, Parts::dateTime);
    ofText("duration", Duration.class, Duration::parse, Parts::duration);
    // These two types sort by the instant first. The same instant in two zones is two different
    // values.
    ofTime(
        "offset-datetime",
        OffsetDateTime.class,
        OffsetDateTime::parse,
        v -> Parts.instant(v.toInstant()).concat(Parts.text(v.getOffset().getId())));
    ofTime(
        "zoned-datetime",
        ZonedDateTime.class,
        ZonedDateTime::parse,
        v -> Parts.instant(v.toInstant()).concat(Parts.text(v.getZone().getId())));
  }

  private static <N extends Number> void whole(
      String name, Class<N> boxed, Class<?> primitive, Function<Long, N> narrow, N zero) {
    both(
        scalar(
            name,
            boxed,
            Number::longValue,
            stored -> narrow.apply((Long) stored),
            v -> Parts.number(v.longValue())),
        primitive,
        zero);
  }

  private static long within(long value, long low, long high) {
    if (value < low || value > high) {
      throw new ArithmeticException(value + " is out of range");
    }
    return value;
  }

  /**
   * Returns the stored form of a double. JSON has no numbers for infinity and NaN, so infinity is
   * stored as a string, and NaN is refused.
   */
  private static Object real(double value) {
    if (Double.isNaN(value)) {
      throw new IllegalArgumentException("NaN has no order; use an optional field");
    }
    return Double.isFinite(value) ? (Object) value : Double.toString(value);
  }

  private static Double toDouble(Object stored) {
    return stored instanceof Number number
        ? number.doubleValue()
        : Double.parseDouble((String) stored);
  }

  /** Enums are stored by name, not by position, so that constants can be inserted. */
  private static Scalar ofEnum(Class<?> type) {
    Map<String, Object> byName =
        Arrays.stream(type.getEnumConstants())
            .collect(Collectors.toMap(constant -> ((Enum<?>) constant).name(), v -> v));
    Function<Object, Object> reader =
        stored -> {
          Object constant = byName.get(stored);
          if (constant == null) {
            throw new IllegalArgumentException("no " + type.getSimpleName() + " is " + stored);
          }
          return constant;
        };
    // Sort by the stored name without looking up the constant, because another application may have
    // stored a constant that this enum lacks.
    return new Scalar(
        "enum",
        "enum",
        type,
        value -> ((Enum<?>) value).name(),
        reader,
        stored -> Parts.text((String) stored),
        null);
  }

  /**
   * Registers a time type. Its writer refuses a value that cannot be encoded in an etcd key, such
   * as a year after 9999, because every later query that came across the value would fail.
   */
  private static <V> void ofTime(
      String name, Class<V> type, Function<String, V> parse, Function<V, ByteString> order) {
    Function<V, Object> writer =
        value -> {
          var _ = order.apply(value);
          return value.toString();
        };
    add(scalar(name, type, writer, stored -> parse.apply((String) stored), order));
  }

  private static <V> void ofText(
      String name, Class<V> type, Function<String, V> parse, Function<V, ByteString> order) {
    add(
        scalar(
            name,
            type,
            value -> Parts.wellFormed(value.toString()),
            stored -> parse.apply((String) stored),
            order));
  }

  private static <V> Scalar scalar(
      String name,
      Class<V> type,
      Function<V, Object> writer,
      Function<Object, V> reader,
      Function<V, ByteString> order) {
    return new Scalar(
        name,
        name,
        type,
        value -> writer.apply(type.cast(value)),
        reader::apply,
        stored -> order.apply(reader.apply(stored)),
        null);
  }

  private static void both(Scalar scalar, Class<?> primitive, Object zero) {
    add(scalar);
    BY_CLASS.put(primitive, scalar.orElse(zero));
  }

  private static void add(Scalar scalar) {
    BY_CLASS.put(scalar.java(), scalar);
  }
}
