package sh.crit.e2d.spi.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;

/** Editors of Windows put one before a text, and PowerShell saves UTF-16 with one. */
final class ByteOrderMark {
  private ByteOrderMark() {}

  /** Text with a mark becomes UTF-8 without one; other content stays as it is. */
  static byte[] removed(byte[] content) {
    String start = new String(content, 0, Math.min(3, content.length), ISO_8859_1);
    if (start.startsWith("\377\376") || start.startsWith("\376\377")) {
      return new String(content, UTF_16).getBytes(UTF_8);
    }
    return start.equals("\357\273\277") ? Arrays.copyOfRange(content, 3, content.length) : content;
  }
}
