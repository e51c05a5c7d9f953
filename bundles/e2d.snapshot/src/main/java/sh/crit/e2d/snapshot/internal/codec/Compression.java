package sh.crit.e2d.snapshot.internal.codec;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/** The compression of a backup. It is detected from the backup's first bytes, never its name. */
public enum Compression {
  NONE,
  GZIP,
  ZSTD;

  /** How many bytes of an object are needed to recognise its compression. */
  public static final int HEAD_BYTES = 4;

  private static final int GZIP_MAGIC = 0x8b1f;
  private static final int ZSTD_MAGIC = 0xfd2fb528;

  public boolean hasLevel(int level) {
    return switch (this) {
      case NONE -> level == 0;
      case GZIP -> level >= 0 && level <= 9;
      case ZSTD -> level >= 1 && level <= 19;
    };
  }

  /**
   * Returns the compression of an object. A zip archive counts as gzip, because both use deflate.
   *
   * @param head the object's first {@link #HEAD_BYTES} bytes, or all if there are fewer
   */
  public static Compression of(byte[] head) {
    int word = word(head);
    if ((word & 0xffff) == GZIP_MAGIC || word == ZipArchive.FILE) {
      return GZIP;
    }
    return word == ZSTD_MAGIC ? ZSTD : NONE;
  }

  /** Returns the first bytes as a little-endian number, padded with zeros. */
  static int word(byte[] head) {
    return ByteBuffer.wrap(Arrays.copyOf(head, Integer.BYTES))
        .order(ByteOrder.LITTLE_ENDIAN)
        .getInt();
  }
}
