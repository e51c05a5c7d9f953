package sh.crit.e2d.snapshot.internal.codec;

import java.io.IOException;
import java.io.InputStream;
import java.util.zip.CRC32;
import java.util.zip.Inflater;

/**
 * Decompresses a gzip file, which must consist of one or more gzip members and nothing else. The
 * JDK's GZIPInputStream is avoided because it uses {@code available()} to decide whether another
 * member follows, so it can mistake half a backup for a complete one.
 */
final class GzipSource extends UnpackedInputStream {
  private static final int MAGIC = 0x8b1f;
  private static final int DEFLATE = 8;
  private static final int FLAG_HEADER_CHECKSUM = 2;
  private static final int FLAG_EXTRA = 4;
  private static final int FLAG_NAME = 8;
  private static final int FLAG_COMMENT = 16;
  private static final int FLAGS_UNKNOWN = 0xe0;

  private final PackedInput input;
  private final Inflater inflater = new Inflater(true);
  private final CRC32 checksum = new CRC32();
  private boolean within;
  private int size;

  GzipSource(InputStream from, String object) {
    this.input = new PackedInput(from, object, "gzip");
  }

  @Override
  protected int next(byte[] bytes, int offset, int length) throws IOException {
    do {
      if (!within) {
        header();
        inflater.reset();
        checksum.reset();
        size = 0;
        within = true;
      }
      int done = input.inflate(inflater, bytes, offset, length);
      if (done > 0) {
        checksum.update(bytes, offset, done);
        size += done;
        return done;
      }
      trailer();
    } while (!input.atEnd());
    return -1;
  }

  /** Skips the header of a gzip member. */
  private void header() throws IOException {
    if (input.half() != MAGIC || input.octet() != DEFLATE) {
      throw input.damaged("the data after it is not gzip");
    }
    int flags = input.octet();
    if ((flags & FLAGS_UNKNOWN) != 0) {
      throw input.damaged("its gzip header has unknown flags");
    }
    input.word(); // time
    input.half(); // extra flags and operating system
    if ((flags & FLAG_EXTRA) != 0) {
      input.skip(input.half());
    }
    if ((flags & FLAG_NAME) != 0) {
      skipText();
    }
    if ((flags & FLAG_COMMENT) != 0) {
      skipText();
    }
    if ((flags & FLAG_HEADER_CHECKSUM) != 0) {
      input.half();
    }
  }

  private void skipText() throws IOException {
    int read;
    do {
      read = input.octet();
    } while (read != 0);
  }

  private void trailer() throws IOException {
    if (input.word() != (int) checksum.getValue() || input.word() != size) {
      throw input.damaged("its gzip checksum does not match its content");
    }
    within = false;
  }

  @Override
  protected void end() {
    inflater.end();
  }
}
