package sh.crit.e2d.keyspace.internal.keys;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.keyspace.KeyNames;

/**
 * Converts any etcd key to printable text without spaces, as {@link KeyNames#text} does, and parses
 * such text.
 */
public final class KeyText {
  private static final Pattern ESCAPE = Pattern.compile("\\\\x(\\p{XDigit}{2})");
  private static final Pattern PLAIN_WORD = Pattern.compile("[A-Za-z0-9_./:@+-]+");

  private KeyText() {}

  /** The text of a key or a prefix. */
  public static String of(Bytes key) {
    return of(key.toArray());
  }

  /** The text of a key or a prefix. */
  public static String of(byte[] key) {
    return KeyNames.text(key);
  }

  /** Parses a key as an operator types it. {@code \xNN} is one byte; everything else is UTF-8. */
  public static Bytes parse(String text) {
    ByteArrayOutputStream key = new ByteArrayOutputStream();
    Matcher escape = ESCAPE.matcher(text);
    int from = 0;
    while (escape.find()) {
      key.writeBytes(text.substring(from, escape.start()).getBytes(StandardCharsets.UTF_8));
      key.write(HexFormat.fromHexDigits(escape.group(1)));
      from = escape.end();
    }
    key.writeBytes(text.substring(from).getBytes(StandardCharsets.UTF_8));
    return Bytes.of(key.toByteArray());
  }

  /** Turns a result of {@link #of} into a word of a command line, with quotes if needed. */
  public static String quoted(String text) {
    return PLAIN_WORD.matcher(text).matches() ? text : "'" + text + "'";
  }
}
