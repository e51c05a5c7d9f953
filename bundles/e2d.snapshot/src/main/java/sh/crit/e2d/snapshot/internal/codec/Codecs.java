package sh.crit.e2d.snapshot.internal.codec;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.FinishingOutputStream;
import sh.crit.e2d.internal.crypto.UnusableObjectException;

/** Opens the streams that compress and decompress. */
public final class Codecs {
  private Codecs() {}

  /**
   * Opens a stream that compresses what is written to it.
   *
   * @param object the name of the object being written, for messages
   * @param to the destination, which is flushed at the end but never closed
   * @param cores how many threads may compress
   */
  public static FinishingOutputStream pack(
      CompressionSettings packing, String object, OutputStream to, int cores) throws IOException {
    return switch (packing.compression()) {
      case NONE -> plain(to);
      case GZIP ->
          packing.level() == 0 ? new StoredGzipSink(to) : new GzipSink(to, packing.level(), cores);
      case ZSTD -> withLibrary(object, () -> new ZstdSink(to, packing.level()));
    };
  }

  /**
   * Opens a single-threaded compressing stream that writes to {@code layer}. Finishing or closing
   * the returned stream also finishes or closes the layer. The layer is closed if opening fails.
   */
  public static FinishingOutputStream packInto(
      CompressionSettings packing, String object, FinishingOutputStream layer) throws IOException {
    FinishingOutputStream packed;
    try {
      packed = pack(packing, object, layer, 1);
    } catch (IOException e) {
      layer.close();
      throw e;
    }
    return new FinishingOutputStream() {
      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        packed.write(bytes, offset, length);
      }

      @Override
      public void finish() throws IOException {
        packed.finish();
        layer.finish();
      }

      @Override
      public void close() throws IOException {
        try (layer) {
          packed.close();
        }
      }
    };
  }

  /**
   * Opens the backup in a stored object, removing any layers of gzip, zstd, zip or tar. The stream
   * ends with {@code -1} only if all these layers are complete.
   *
   * @param object the name of the object, for messages
   * @param from the object's content from its first byte; it is read to its end, and may be closed
   */
  public static InputStream unpack(String object, InputStream from) throws IOException {
    return UnpackedBackup.of(object, from, UnpackedBackup.MAX);
  }

  /**
   * Removes only compression and leaves tar alone, for content that may look like an archive by
   * chance.
   */
  public static InputStream decompress(String object, InputStream from) throws IOException {
    return UnpackedBackup.of(
        object, from, UnpackedBackup.MAX, head -> Compression.of(head) != Compression.NONE);
  }

  /**
   * Whether a file with these first bytes is a plain bbolt database. Compressed files and archives
   * are ruled out first, because they may have the database's magic number at the same offset.
   */
  public static boolean isDatabase(byte[] head) {
    return !UnpackedBackup.isWrapped(head) && FirstPage.begins(head);
  }

  /** Returns the first bytes of a stream without consuming them. */
  public static byte[] peek(BufferedInputStream in, int length) throws IOException {
    in.mark(length);
    byte[] first = in.readNBytes(length);
    in.reset();
    return first;
  }

  /** Returns a stream that does not compress, so finishing it only flushes. */
  private static FinishingOutputStream plain(OutputStream to) {
    return new FinishingOutputStream() {
      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        to.write(bytes, offset, length);
      }

      @Override
      public void finish() throws IOException {
        to.flush();
      }

      @Override
      public void close() {}
    };
  }

  /** Whether zstd's native library can be loaded on this machine. */
  public static boolean hasZstd() {
    try {
      return withLibrary("", () -> true);
    } catch (IOException e) {
      return false;
    }
  }

  interface Opening<T> {
    T open() throws IOException;
  }

  static <T> T withLibrary(String object, Opening<T> opening) throws IOException {
    try {
      ZstdLibrary.load();
      return opening.open();
    } catch (LinkageError e) {
      throw new UnusableObjectException(
          new E2dException(
              ErrorCode.SNAPSHOT_UNSUPPORTED,
              "snapshot.zstd",
              object,
              ("%s needs zstd, whose library does not load on this machine (%s); use gzip,"
                      + " or recompress it elsewhere")
                  .formatted(object, System.getProperty("os.arch")),
              e));
    }
  }
}
