package sh.crit.e2d.common.files;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Text as editors save it: in UTF-8 or UTF-16, with or without a byte order mark. */
public final class SavedText {
  private static final String BYTE_ORDER_MARK = "\ufeff";

  private SavedText() {}

  /**
   * Decodes the bytes, and removes the byte order mark.
   *
   * @throws CharacterCodingException if the bytes are not UTF-8 or UTF-16 text
   */
  public static String decode(byte[] bytes) throws CharacterCodingException {
    return withoutMark(charset(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
  }

  /** Removes the byte order mark from the start of a text. */
  public static String withoutMark(String text) {
    return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
  }

  /** Converts text with a byte order mark to UTF-8 without one. Other content is unchanged. */
  public static byte[] withoutMark(byte[] bytes) {
    String text = new String(bytes, charset(bytes));
    return text.startsWith(BYTE_ORDER_MARK)
        ? withoutMark(text).getBytes(StandardCharsets.UTF_8)
        : bytes;
  }

  /**
   * Encodes a text in the encoding of the previous content, and adds a byte order mark if that
   * content had one.
   */
  public static byte[] encodeLike(byte[] previous, String text) {
    Charset charset = charset(previous);
    boolean marked = new String(previous, charset).startsWith(BYTE_ORDER_MARK);
    return (marked ? BYTE_ORDER_MARK + text : text).getBytes(charset);
  }

  /**
   * Detects the encoding from the first two bytes. This assumes that a hand-written file begins
   * with an ASCII character or a byte order mark.
   */
  private static Charset charset(byte[] bytes) {
    int first = bytes.length < 2 ? 0 : (bytes[0] & 0xff) << 8 | (bytes[1] & 0xff);
    if (first == 0xfffe || (first > 0 && (first & 0xff) == 0)) {
      return StandardCharsets.UTF_16LE;
    }
    return first == 0xfeff || (first > 0 && first < 0x80)
        ? StandardCharsets.UTF_16BE
        : StandardCharsets.UTF_8;
  }
}
