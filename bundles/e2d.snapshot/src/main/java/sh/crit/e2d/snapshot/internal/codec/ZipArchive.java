package sh.crit.e2d.snapshot.internal.codec;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.zip.CRC32;
import java.util.zip.Inflater;

/**
 * Reads a zip archive to its end, including its central directory, so that a truncated archive is
 * detected. The existing readers are unsuitable. The JDK's stops before the directory, and refuses
 * some archives that were written to a pipe. The one in commons-compress compares no checksums,
 * mistakes a truncated header for the end, and buffers a whole uncompressed file in memory if the
 * archive was written to a pipe.
 */
final class ZipArchive extends Archive {
  /** The signatures that begin a file's header (FILE) and an archive without files (END). */
  static final int FILE = 0x04034b50;

  static final int END = 0x06054b50;

  private static final int DESCRIPTOR = 0x08074b50;
  private static final int DIRECTORY_ENTRY = 0x02014b50;
  private static final int LARGE_END = 0x06064b50;
  private static final int LARGE_END_LOCATOR = 0x07064b50;

  private static final int STORED = 0;
  private static final int DEFLATED = 8;
  private static final int FLAG_ENCRYPTED = 1;
  private static final int FLAG_DESCRIPTOR = 8;
  private static final int EXTRA_SIZES = 1;
  private static final long SIZE_IN_EXTRA = 0xffffffffL;
  private static final String UNPACK = ": unpack it, and store the snapshot itself";

  private final PackedInput input;
  private final Inflater inflater = new Inflater(true);
  private final CRC32 checksum = new CRC32();
  private Header file;
  private long size;
  private int files;

  private record Header(
      String name, int flags, int method, int checksum, long packed, long size, boolean large) {
    boolean described() {
      return (flags & FLAG_DESCRIPTOR) != 0;
    }
  }

  ZipArchive(InputStream from, String object, Predicate<byte[]> isBackup) {
    super(object, "zip", isBackup);
    this.input = new PackedInput(from, object, "zip");
  }

  @Override
  Optional<String> nextFile() throws IOException {
    int signature = input.word();
    if (signature != FILE) {
      directory(signature);
      return Optional.empty();
    }
    file = header();
    files++;
    inflater.reset();
    checksum.reset();
    size = 0;
    if ((file.flags & FLAG_ENCRYPTED) != 0) {
      throw unsupported(" with a password" + UNPACK);
    }
    if (file.method != STORED && file.method != DEFLATED) {
      throw unsupported(" with a compression other than deflate" + UNPACK);
    }
    if (file.method == STORED && file.described() && file.packed == 0 && !isFolder()) {
      throw unsupported(" without the sizes of its files" + UNPACK);
    }
    return Optional.of(file.name);
  }

  @Override
  int readFile(byte[] bytes, int offset, int length) throws IOException {
    int done = -1;
    if (file.method == DEFLATED) {
      done = input.inflate(inflater, bytes, offset, length);
    } else if (size < file.packed) {
      done = input.read(bytes, offset, (int) Math.min(length, file.packed - size));
    }
    if (done < 0) {
      prove();
      return -1;
    }
    checksum.update(bytes, offset, done);
    size += done;
    return done;
  }

  @Override
  protected void end() {
    inflater.end();
  }

  private boolean isFolder() {
    return file.name.endsWith("/");
  }

  private Header header() throws IOException {
    input.half(); // version
    int flags = input.half();
    int method = input.half();
    input.word(); // time
    int sum = input.word();
    long packed = Integer.toUnsignedLong(input.word());
    long plain = Integer.toUnsignedLong(input.word());
    byte[] name = new byte[input.half()];
    int extra = input.half();
    for (int at = 0; at < name.length; at++) {
      name[at] = (byte) input.octet();
    }
    boolean large = false;
    while (extra >= 2 * Short.BYTES) {
      int kind = input.half();
      int length = Math.min(input.half(), extra - 2 * Short.BYTES);
      extra -= 2 * Short.BYTES + length;
      if (kind == EXTRA_SIZES && length >= 2 * Long.BYTES) {
        large = true;
        long largePlain = input.doubleWord();
        long largePacked = input.doubleWord();
        plain = plain == SIZE_IN_EXTRA ? largePlain : plain;
        packed = packed == SIZE_IN_EXTRA ? largePacked : packed;
        length -= 2 * Long.BYTES;
      }
      input.skip(length);
    }
    input.skip(extra);
    String text = new String(name, StandardCharsets.UTF_8);
    return new Header(text, flags, method, sum, packed, plain, large);
  }

  /** Verifies the file's size and checksum, which may be stored after its data. */
  private void prove() throws IOException {
    int sum = file.checksum;
    long plain = file.size;
    if (file.described()) {
      sum = input.word();
      // Skip the data descriptor's optional signature. If the checksum equals the signature by
      // chance, the value must appear twice.
      if (sum == DESCRIPTOR) {
        sum = input.word();
      }
      long packed = file.method == DEFLATED ? inflater.getBytesRead() : size;
      // A writer that did not know the size in advance uses 32-bit fields in the header even for a
      // large file, so the actual sizes also decide whether the descriptor has 64-bit fields.
      boolean large = file.large || packed >= SIZE_IN_EXTRA || size >= SIZE_IN_EXTRA;
      if (large) {
        input.doubleWord();
        plain = input.doubleWord();
      } else {
        input.word();
        plain = Integer.toUnsignedLong(input.word());
      }
    }
    if (sum != (int) checksum.getValue() || plain != size) {
      throw input.damaged("its zip checksum does not match its content");
    }
  }

  /** Reads the central directory, which must list as many files as were read. */
  private void directory(int first) throws IOException {
    int listed = 0;
    int signature = first;
    while (signature != END) {
      switch (signature) {
        case DIRECTORY_ENTRY -> {
          listed++;
          input.skip(24);
          int texts = input.half() + input.half() + input.half();
          input.skip(12L + texts);
        }
        case LARGE_END -> input.skip(input.doubleWord());
        case LARGE_END_LOCATOR -> input.skip(16);
        default -> throw input.damaged("the data after it is not a zip archive");
      }
      signature = input.word();
    }
    input.skip(16);
    input.skip(input.half());
    if (listed != files || !input.atEnd()) {
      throw input.damaged("its zip directory does not match its files");
    }
  }
}
