package sh.crit.e2d.transport.tls;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** Reads and writes the subset of DER that private keys and certificates need. */
public final class Der {
  public static final int INTEGER = 0x02;
  public static final int BIT_STRING = 0x03;
  public static final int OCTET_STRING = 0x04;
  public static final int NULL = 0x05;
  public static final int OBJECT_ID = 0x06;
  public static final int UTF8_STRING = 0x0c;
  public static final int UTC_TIME = 0x17;
  public static final int SEQUENCE = 0x30;
  public static final int SET = 0x31;

  /** The context-specific tag [0], which marks an optional element. Add n to get the tag [n]. */
  public static final int CONTEXT = 0xa0;

  private Der() {}

  /** Encodes one element, whose content is the concatenation of the given parts. */
  public static byte[] element(int tag, byte[]... parts) {
    int length = 0;
    for (byte[] part : parts) {
      length += part.length;
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream(length + 6);
    out.write(tag);
    if (length < 0x80) {
      out.write(length);
    } else {
      int bytes = (39 - Integer.numberOfLeadingZeros(length)) / 8;
      out.write(0x80 | bytes);
      for (int shift = 8 * (bytes - 1); shift >= 0; shift -= 8) {
        out.write(length >>> shift);
      }
    }
    for (byte[] part : parts) {
      out.write(part, 0, part.length);
    }
    return out.toByteArray();
  }

  /**
   * Reads the next element and returns its content.
   *
   * @throws IllegalArgumentException if the element has a different tag or is truncated
   */
  static ByteBuffer content(ByteBuffer in, int tag) {
    if (!isNext(in, tag)) {
      throw new IllegalArgumentException("not the expected structure");
    }
    if (in.remaining() < 2) {
      throw new IllegalArgumentException("it ends too early");
    }
    in.get();
    int length = in.get() & 0xff;
    if (length > 0x80) {
      int bytes = length & 0x7f;
      length = 0;
      for (int i = 0; i < bytes && in.hasRemaining(); i++) {
        length = (length << 8) | (in.get() & 0xff);
      }
    }
    if (length < 0 || length > in.remaining()) {
      throw new IllegalArgumentException("it ends too early");
    }
    ByteBuffer content = in.slice(in.position(), length);
    in.position(in.position() + length);
    return content;
  }

  /** Whether the next element has this tag. */
  static boolean isNext(ByteBuffer in, int tag) {
    return in.hasRemaining() && (in.get(in.position()) & 0xff) == tag;
  }

  /** The remaining bytes of a buffer. */
  static byte[] bytes(ByteBuffer in) {
    byte[] bytes = new byte[in.remaining()];
    in.get(bytes);
    return bytes;
  }
}
