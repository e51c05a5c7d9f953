package sh.crit.e2d.snapshot.internal.codec;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Predicate;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.crypto.UnusableObjectException;

/** Reads a tar archive: old, POSIX or GNU. Tar only has checksums of headers. */
final class TarArchive extends Archive {
  static final int BLOCK = 512;

  private static final int NAME_BYTES = 100;
  private static final int SIZE_AT = 124;
  private static final int SIZE_BYTES = 12;
  private static final int SUM_AT = 148;
  private static final int SUM_BYTES = 8;
  private static final int TYPE_AT = 156;
  private static final int LONGEST_HEADER = 1 << 20;

  private final InputStream from;
  private long left;
  private long padding;

  TarArchive(InputStream from, String object, Predicate<byte[]> isBackup) {
    super(object, "tar", isBackup);
    this.from = from;
  }

  /** Whether the first block of a file is a tar header with the right checksum. */
  static boolean begins(byte[] block) {
    if (block.length < BLOCK || block[0] == 0) {
      return false;
    }
    int sum = SUM_BYTES * ' ';
    for (int at = 0; at < BLOCK; at++) {
      sum += at >= SUM_AT && at < SUM_AT + SUM_BYTES ? 0 : block[at] & 0xff;
    }
    return number(block, SUM_AT, SUM_BYTES) == sum;
  }

  @Override
  Optional<String> nextFile() throws IOException {
    String longName = null;
    long longSize = -1;
    for (byte[] header = header(); !isEmpty(header); header = header()) {
      left = longSize < 0 ? number(header, SIZE_AT, SIZE_BYTES) : longSize;
      padding = Math.floorMod(-left, (long) BLOCK);
      char type = (char) header[TYPE_AT];
      switch (type) {
        case 'L' -> longName = text().split("\0", 2)[0];
        case 'x' -> {
          String attributes = text();
          longName = attribute(attributes, "path").orElse(longName);
          longSize = size(attributes);
          if (attributes.contains(" GNU.sparse.")) {
            throw sparse();
          }
        }
        case 'g', 'K' -> text();
        case 'S' -> throw sparse();
        default -> {
          boolean file = type == '0' || type == 0 || type == '7';
          left = file ? left : 0;
          padding = file ? padding : 0;
          return Optional.of(longName == null ? name(header) : longName);
        }
      }
    }
    requireNothingMore();
    return Optional.empty();
  }

  @Override
  int readFile(byte[] bytes, int offset, int length) throws IOException {
    if (left == 0) {
      return -1;
    }
    int done = from.read(bytes, offset, (int) Math.min(length, left));
    if (done < 0) {
      throw truncated();
    }
    left -= done;
    return done;
  }

  /** Reads the next header; empty, or filled with zeros, at the end. */
  private byte[] header() throws IOException {
    if (from.readNBytes((int) padding).length < padding) {
      throw truncated();
    }
    padding = 0;
    byte[] header = from.readNBytes(BLOCK);
    if (header.length % BLOCK != 0) {
      throw truncated();
    }
    if (!isEmpty(header) && !begins(header)) {
      throw damaged("damaged: the data after it is not tar");
    }
    return header;
  }

  /** Returns the content of a header that describes the next one. */
  private String text() throws IOException {
    if (left > LONGEST_HEADER) {
      throw damaged("damaged: it has a tar header of " + left + " bytes");
    }
    byte[] text = from.readNBytes((int) left);
    left = 0;
    return new String(text, StandardCharsets.UTF_8);
  }

  /** Parses lines of the form {@code LENGTH KEY=VALUE}. */
  private static Optional<String> attribute(String lines, String key) {
    return lines
        .lines()
        .map(line -> line.substring(line.indexOf(' ') + 1))
        .filter(line -> line.startsWith(key + "="))
        .map(line -> line.substring(key.length() + 1))
        .findFirst();
  }

  /** Returns the size of a file that does not fit into the header; -1 if not given. */
  private static long size(String attributes) {
    return attribute(attributes, "size")
        .filter(value -> value.matches("[0-9]{1,18}"))
        .map(Long::parseLong)
        .orElse(-1L);
  }

  private static String name(byte[] header) {
    return new String(header, 0, NAME_BYTES, StandardCharsets.UTF_8).split("\0", 2)[0];
  }

  /** Parses octal digits, or from 8 GiB on a binary number with the top bit set. */
  private static long number(byte[] header, int at, int length) {
    if ((header[at] & 0x80) != 0) {
      return ByteBuffer.wrap(header).getLong(at + length - Long.BYTES) & Long.MAX_VALUE;
    }
    long value = 0;
    for (int i = at; i < at + length; i++) {
      int digit = header[i] - '0';
      if (digit >= 0 && digit < 8) {
        value = value * 8 + digit;
      } else if (header[i] != ' ') {
        break;
      }
    }
    return value;
  }

  private static boolean isEmpty(byte[] block) {
    return Arrays.equals(block, new byte[block.length]);
  }

  private void requireNothingMore() throws IOException {
    byte[] rest = new byte[BLOCK];
    for (int read = from.read(rest); read >= 0; read = from.read(rest)) {
      if (!isEmpty(rest)) {
        throw damaged("damaged: more data follows the end of its tar data");
      }
    }
  }

  private UnusableObjectException truncated() {
    return damaged("truncated: it ends within its tar data");
  }

  private UnusableObjectException damaged(String what) {
    return UnusableObjectException.damaged(object, "is " + what);
  }

  private UnusableObjectException sparse() {
    return new UnusableObjectException(
        ErrorCode.SNAPSHOT_UNSUPPORTED,
        object,
        "is a sparse tar archive: create it again without --sparse");
  }
}
