package sh.crit.e2d.db.internal.key;

import static java.lang.Character.MAX_SURROGATE;
import static java.lang.Character.MIN_SURROGATE;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;

/**
 * Encodes field values as parts of etcd keys. The bytes sort like the values, and are
 * human-readable where possible. {@code docs/reference/e2db-format.md} describes the encoding.
 * Changing it makes existing data unreadable.
 */
public final class Parts {
  /** The encoding of null, which sorts before every value. */
  public static final ByteString NULL = ByteString.EMPTY;

  private static final char ESCAPE = ',';
  private static final ByteString EMPTY_TEXT = ByteString.copyFromUtf8(",");
  private static final DateTimeFormatter DATE = formatter("uuuu-MM-dd");
  private static final DateTimeFormatter TIME = formatter("HH:mm:ss.nnnnnnnnn");
  private static final DateTimeFormatter DATE_TIME = formatter("uuuu-MM-dd'T'HH:mm:ss.nnnnnnnnn");
  private static final int YEARS = 10_000;

  private Parts() {}

  private static DateTimeFormatter formatter(String pattern) {
    return DateTimeFormatter.ofPattern(pattern, Locale.ROOT);
  }

  /**
   * Returns the text after checking it for unpaired surrogates. These have no UTF-8 form, so
   * different texts would get the same key.
   *
   * @throws IllegalArgumentException if the text has an unpaired surrogate
   */
  public static String wellFormed(String text) {
    int point;
    for (int i = 0; i < text.length(); i += Character.charCount(point)) {
      point = text.codePointAt(i);
      if (point >= MIN_SURROGATE && point <= MAX_SURROGATE) {
        throw new IllegalArgumentException(
            "has half of a character (an unpaired surrogate); split strings between code points");
      }
    }
    return text;
  }

  /** Decodes the bytes as UTF-8; empty if they are not valid UTF-8. */
  public static Optional<String> ofUtf8(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    return Optional.of(text).filter(t -> Arrays.equals(t.getBytes(StandardCharsets.UTF_8), bytes));
  }

  /**
   * Encodes a text so that it sorts by code points. The escape character (a comma) and all lower
   * bytes are written as a comma and two hex digits.
   */
  public static ByteString text(String value) {
    return value.isEmpty() ? EMPTY_TEXT : escaped(value);
  }

  /** Encodes a prefix. The encoded form of every text with this prefix starts with the result. */
  public static ByteString textPrefix(String prefix) {
    return escaped(prefix);
  }

  private static ByteString escaped(String value) {
    byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
    if (isSafe(utf8)) {
      return UnsafeByteOperations.unsafeWrap(utf8);
    }
    ByteString.Output out = ByteString.newOutput(utf8.length + 8);
    for (byte b : utf8) {
      if ((b & 0xff) > ESCAPE) {
        out.write(b);
      } else {
        out.write(ESCAPE);
        out.write(Character.toUpperCase(Character.forDigit(b >> 4, 16)));
        out.write(Character.toUpperCase(Character.forDigit(b & 15, 16)));
      }
    }
    return out.toByteString();
  }

  private static boolean isSafe(byte[] utf8) {
    for (byte b : utf8) {
      if ((b & 0xff) <= ESCAPE) {
        return false;
      }
    }
    return true;
  }

  /**
   * Encodes an integer: a letter for the number of digits, then the digits. For negative numbers
   * the letter is a capital, from Z downwards, and each digit is subtracted from nine.
   */
  public static ByteString number(long value) {
    String digits = BigInteger.valueOf(value).abs().toString();
    return ascii(
        value >= 0
            ? (char) ('a' + digits.length() - 1) + digits
            : (char) ('Z' - digits.length() + 1) + complement(digits));
  }

  private static String complement(String digits) {
    StringBuilder out = new StringBuilder(digits.length());
    for (int i = 0; i < digits.length(); i++) {
      out.append((char) ('0' + '9' - digits.charAt(i)));
    }
    return out.toString();
  }

  /**
   * Encodes a number of any size as its sign, exponent and digits. Numbers that differ only in
   * scale, such as 1.0 and 1.00, get the same encoding.
   */
  public static ByteString decimal(BigDecimal value) {
    if (value.signum() == 0) {
      return ascii("o");
    }
    BigDecimal plain = value.abs().stripTrailingZeros();
    String digits = plain.unscaledValue().toString();
    long exponent = (long) digits.length() - plain.scale();
    return value.signum() > 0
        ? ascii("p").concat(number(exponent)).concat(ascii(digits))
        : ascii("n").concat(number(-exponent)).concat(ascii(complement(digits) + "~"));
  }

  /**
   * Encodes a floating point number as 16 hex digits. 0.0 and -0.0 get the same encoding.
   *
   * @throws IllegalArgumentException for NaN
   */
  public static ByteString floating(double value) {
    if (Double.isNaN(value)) {
      throw new IllegalArgumentException("NaN has no order; use an optional field");
    }
    long bits = Double.doubleToLongBits(value == 0.0 ? 0.0 : value);
    long sorted = bits < 0 ? ~bits : bits ^ Long.MIN_VALUE;
    return ascii(HexFormat.of().toHexDigits(sorted));
  }

  /** Encodes bytes as hex digits. */
  public static ByteString binary(byte[] value) {
    return value.length == 0 ? EMPTY_TEXT : ascii(HexFormat.of().formatHex(value));
  }

  /**
   * Encodes an instant in UTC with nine decimals.
   *
   * @throws IllegalArgumentException outside of the years 0 to 9999
   */
  public static ByteString instant(Instant value) {
    LocalDateTime utc;
    try {
      utc = LocalDateTime.ofInstant(value, ZoneOffset.UTC);
    } catch (java.time.DateTimeException e) {
      throw outside(value, e);
    }
    return dateTime(utc).concat(ascii("Z"));
  }

  /** Encodes a date and time without a zone; see {@link #instant}. */
  public static ByteString dateTime(LocalDateTime value) {
    return dated(value.getYear(), value, DATE_TIME);
  }

  /** Encodes a date of the years 0 to 9999. */
  public static ByteString date(LocalDate value) {
    return dated(value.getYear(), value, DATE);
  }

  /** Encodes a time of day with nine decimals. */
  public static ByteString time(LocalTime value) {
    return ascii(TIME.format(value));
  }

  /** Encodes a duration as seconds with nine decimals. */
  public static ByteString duration(Duration value) {
    return number(value.getSeconds())
        .concat(ascii(String.format(Locale.ROOT, ".%09d", value.getNano())));
  }

  private static ByteString dated(int year, TemporalAccessor value, DateTimeFormatter formatter) {
    if (year < 0 || year >= YEARS) {
      throw outside(value, null);
    }
    return ascii(formatter.format(value));
  }

  private static IllegalArgumentException outside(Object value, Throwable cause) {
    return new IllegalArgumentException(value + " is outside of the years 0 to 9999", cause);
  }

  /**
   * Encodes ASCII text whose characters all sort above the escape character, and so need no
   * escaping.
   */
  public static ByteString ascii(String safe) {
    return ByteString.copyFrom(safe, StandardCharsets.US_ASCII);
  }
}
