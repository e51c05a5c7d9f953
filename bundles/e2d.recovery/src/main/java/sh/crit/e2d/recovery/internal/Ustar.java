package sh.crit.e2d.recovery.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;

/** The part of the tar format that a bundle needs: regular files, for their owner alone. */
final class Ustar {
  private static final int BLOCK = 512;
  private static final int NAME = 100;
  private static final int MODE = 100;
  private static final int USER = 108;
  private static final int GROUP = 116;
  private static final int SIZE = 124;
  private static final int TIME = 136;
  private static final int CHECKSUM = 148;
  private static final int TYPE = 156;
  private static final int MAGIC = 257;
  private static final int PREFIX = 345;
  private static final int PREFIX_LENGTH = 155;

  /** From this size on the octal digits do not suffice, and the field is binary. */
  private static final long BINARY_SIZE = 1L << 33;

  private Ustar() {}

  /**
   * The header of an entry.
   *
   * @param regular false for links, directories and all else
   */
  record Header(String name, long size, boolean regular) {}

  /** Writes the header of a file; its bytes and {@link #pad} follow. */
  static void begin(OutputStream out, String name, long size, Instant time) throws IOException {
    byte[] block = new byte[BLOCK];
    int cut = name.length() > NAME ? name.lastIndexOf('/') : -1;
    if (name.length() - cut - 1 > NAME || cut > PREFIX_LENGTH) {
      throw new IOException("the name " + name + " is too long");
    }
    put(block, 0, name.substring(cut + 1));
    put(block, PREFIX, name.substring(0, Math.max(cut, 0)));
    put(block, MODE, "0000600");
    put(block, USER, "0000000");
    put(block, GROUP, "0000000");
    if (size < BINARY_SIZE) {
      put(block, SIZE, "%011o".formatted(size));
    } else {
      ByteBuffer.wrap(block).put(SIZE, (byte) 0x80).putLong(SIZE + 4, size);
    }
    put(block, TIME, "%011o".formatted(time.getEpochSecond()));
    put(block, TYPE, "0");
    put(block, MAGIC, "ustar\0" + "00");
    put(block, CHECKSUM, "%06o\0 ".formatted(checksum(block)));
    out.write(block);
  }

  static void pad(OutputStream out, long size) throws IOException {
    out.write(new byte[padding(size)]);
  }

  static void end(OutputStream out) throws IOException {
    out.write(new byte[2 * BLOCK]);
  }

  /** The number of bytes between a file and the next header. */
  static int padding(long size) {
    return (int) (-size & (BLOCK - 1));
  }

  /**
   * Reads a header; empty at the end of the archive.
   *
   * @throws E2dException if it is none
   */
  static Optional<Header> next(InputStream in, String source) throws IOException, E2dException {
    byte[] block = in.readNBytes(BLOCK);
    if (Arrays.equals(block, new byte[BLOCK])) {
      return Optional.empty();
    }
    if (block.length < BLOCK || octal(block, CHECKSUM, 8) != checksum(block) || size(block) < 0) {
      throw BundleErrors.notABundle(source, "it holds no complete tar archive");
    }
    String prefix = text(block, PREFIX, PREFIX_LENGTH);
    return Optional.of(
        new Header(
            (prefix.isEmpty() ? "" : prefix + "/") + text(block, 0, NAME),
            size(block),
            block[TYPE] == '0'));
  }

  private static long size(byte[] block) {
    return block[SIZE] == (byte) 0x80
        ? ByteBuffer.wrap(block).getLong(SIZE + 4)
        : octal(block, SIZE, 12);
  }

  private static long octal(byte[] block, int offset, int length) {
    String digits = text(block, offset, length).strip();
    return digits.matches("[0-7]+") ? Long.parseLong(digits, 8) : -1;
  }

  /** The field of the checksum counts as spaces. */
  private static int checksum(byte[] block) {
    int sum = 0;
    for (int i = 0; i < BLOCK; i++) {
      sum += i >= CHECKSUM && i < TYPE ? ' ' : block[i] & 0xff;
    }
    return sum;
  }

  private static void put(byte[] block, int offset, String text) {
    System.arraycopy(text.getBytes(US_ASCII), 0, block, offset, text.length());
  }

  private static String text(byte[] block, int offset, int length) {
    return new String(block, offset, length, US_ASCII).split("\0", 2)[0];
  }
}
