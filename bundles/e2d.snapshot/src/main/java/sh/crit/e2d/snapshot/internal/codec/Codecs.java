package sh.crit.e2d.snapshot.internal.codec;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.zip.Inflater;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.crypto.FinishingOutputStream;
import sh.crit.e2d.spi.crypto.UnusableObjectException;

/** Opens the streams that compress and decompress. */
public final class Codecs {
  /** From this level on zlib compresses better than ISA-L. */
  private static final int HIGHEST_FAST_LEVEL = 3;

  private Codecs() {}

  /**
   * Opens a stream that compresses what is written to it.
   *
   * @param object name for messages
   * @param to flushed at the end, never closed
   * @param cores how many threads may compress
   */
  public static FinishingOutputStream pack(
      CompressionSettings packing, String object, OutputStream to, int cores) throws IOException {
    return switch (packing.compression()) {
      case NONE -> plain(to);
      case GZIP -> new GzipSink(to, deflaters(packing.level()), cores);
      case ZSTD -> withLibrary(object, () -> new ZstdSink(to, packing.level()));
    };
  }

  /**
   * Opens the backup in an object, whatever is around it: gzip, zstd, a zip or tar archive, or
   * several of these. The stream ends with {@code -1} only if all of them are complete.
   *
   * @param object name for messages
   * @param from the object from its first byte; read to its end, and perhaps closed
   * @param quick whether ISA-L may read gzip. A check of a backup does without: what ISA-L wrote
   *     must be proven to open with zlib, as it does on other machines
   */
  public static InputStream unpack(String object, InputStream from, boolean quick)
      throws IOException {
    return UnpackedBackup.of(object, from, quick, UnpackedBackup.MOST);
  }

  /**
   * Whether a file with this beginning is a database with nothing around it. A compressed one may
   * have the database's magic number at the same place.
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

  /** Without compression, there is no trailer to write. */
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

  /**
   * Returns the compressors for a level. The first call that may use ISA-L loads and tests the
   * library.
   *
   * @param level 0 to 9
   */
  static Supplier<BlockDeflater> deflaters(int level) {
    if (level == 0 || level > HIGHEST_FAST_LEVEL) {
      return () -> new ZlibDeflater(level);
    }
    return Fast.ISAL
        .<Supplier<BlockDeflater>>map(isal -> () -> new IsalDeflater(isal))
        .orElse(() -> new ZlibDeflater(level));
  }

  static Inflater inflater(boolean quick) {
    return quick && Fast.ISAL.isPresent() ? new IsalInflater(Fast.ISAL.get()) : new Inflater(true);
  }

  /** Initialized at the first use, because it would slow down every start. */
  private static final class Fast {
    static final Optional<Isal> ISAL =
        IsalSearch.find(
            NativeLibraries::loadJna,
            List.of(NativeLibraries::loadIsal, () -> IsalSearch.OPERATING_SYSTEMS));

    private Fast() {}
  }

  interface Opening<T> {
    T open() throws IOException;
  }

  static <T> T withLibrary(String object, Opening<T> opening) throws IOException {
    try {
      NativeLibraries.loadZstd();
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
