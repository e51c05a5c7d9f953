package sh.crit.e2d.db.internal.model;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Reads JSON as e2db writes it, without spaces. It throws some RuntimeException at anything else,
 * and leaves it to the codec to read that or to tell what is wrong.
 */
final class CompactJson {
  private static final byte[] TRUE = "true".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] FALSE = "false".getBytes(StandardCharsets.US_ASCII);
  private static final Pattern NUMBER =
      Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?([eE][-+]?\\d+)?");
  private static final String ESCAPES = "\"\\/bfnrt";
  private static final String ESCAPED = "\"\\/\b\f\n\r\t";

  /** So many always fit into a long. */
  private static final int SAFE_DIGITS = 18;

  /** The row, and behind it a zero, which nothing passes. */
  private byte[] bytes = {};

  private int size;
  private int at;

  /** Begins with the next row. */
  void begin(ByteString row) {
    size = row.size();
    if (bytes.length <= size) {
      bytes = new byte[2 * size + 1];
    }
    row.copyTo(bytes, 0);
    bytes[size] = 0;
    at = 0;
  }

  static IllegalArgumentException unusual() {
    return new IllegalArgumentException("not as e2db writes it");
  }

  boolean isAtEnd() {
    return at == size;
  }

  /** Passes a character if it is next. */
  boolean take(char wanted) {
    boolean next = bytes[at] == wanted;
    at += next ? 1 : 0;
    return next;
  }

  /** Passes bytes if they are next. */
  boolean take(byte[] wanted) {
    for (int i = 0; i < wanted.length; i++) {
      if (bytes[at + i] != wanted[i]) {
        return false;
      }
    }
    at += wanted.length;
    return true;
  }

  void expect(char wanted) {
    if (!take(wanted)) {
      throw unusual();
    }
  }

  /** Reads a String, Long, Double or Boolean. */
  Object scalar() {
    if (bytes[at] == '"') {
      return text();
    }
    if (bytes[at] <= '9') {
      return number();
    }
    if (take(TRUE)) {
      return true;
    }
    if (take(FALSE)) {
      return false;
    }
    throw unusual();
  }

  String text() {
    expect('"');
    String first = unescaped();
    if (take('"')) {
      return first;
    }
    StringBuilder text = new StringBuilder(first);
    while (!take('"')) {
      expect('\\');
      text.append(escaped()).append(unescaped());
    }
    return text.toString();
  }

  private char escaped() {
    if (!take('u')) {
      return ESCAPED.charAt(ESCAPES.indexOf(bytes[at++]));
    }
    at += 4;
    return (char) HexFormat.fromHexDigits(new String(bytes, at - 4, 4, StandardCharsets.US_ASCII));
  }

  /** Reads up to a quote, a backslash or a control character. */
  private String unescaped() {
    int from = at;
    int to = from;
    int bits = 0;
    for (int b = bytes[to] & 0xff; b != '"' && b != '\\' && b >= ' '; b = bytes[to] & 0xff) {
      bits |= b;
      to++;
    }
    at = to;
    if (bits < 0x80) {
      return new String(bytes, from, to - from, StandardCharsets.ISO_8859_1);
    }
    String text = new String(bytes, from, to - from, StandardCharsets.UTF_8);
    // It stands for bytes that are not UTF-8.
    if (text.indexOf('\ufffd') >= 0) {
      throw unusual();
    }
    return text;
  }

  private Object number() {
    int from = at;
    boolean negative = take('-');
    int first = at;
    long value = 0;
    while (bytes[at] >= '0' && bytes[at] <= '9') {
      value = 10 * value + (bytes[at++] - '0');
    }
    int digits = at - first;
    boolean whole = endsValue(bytes[at]);
    if (whole && (digits == 1 || (digits > 1 && digits <= SAFE_DIGITS && bytes[first] != '0'))) {
      return negative ? -value : value;
    }
    while (at < size && !endsValue(bytes[at])) {
      at++;
    }
    String text = new String(bytes, from, at - from, StandardCharsets.US_ASCII);
    if (!NUMBER.matcher(text).matches()) {
      throw unusual();
    }
    return whole ? (Object) Long.valueOf(text) : (Object) Double.valueOf(text);
  }

  private static boolean endsValue(byte next) {
    return next == ',' || next == '}' || next == ']';
  }
}
