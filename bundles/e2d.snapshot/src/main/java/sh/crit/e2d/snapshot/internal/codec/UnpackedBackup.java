package sh.crit.e2d.snapshot.internal.codec;

import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.crypto.SealFormat;
import sh.crit.e2d.spi.crypto.UnusableObjectException;

/** A backup without the compression and archives around it. */
final class UnpackedBackup extends FilterInputStream {
  /** A compression or archive around a backup, recognised by its first bytes. */
  private enum Wrapping {
    NONE,
    GZIP,
    ZSTD,
    ZIP,
    TAR;

    static final int HEAD_BYTES = TarArchive.BLOCK;

    static Wrapping of(byte[] head) {
      int signature = Compression.word(head);
      if (signature == ZipArchive.FILE || signature == ZipArchive.END) {
        return ZIP;
      }
      return switch (Compression.of(head)) {
        case GZIP -> GZIP;
        case ZSTD -> ZSTD;
        case NONE -> TarArchive.begins(head) ? TAR : NONE;
      };
    }
  }

  /** Enough for every real file, and a limit for one that unpacks to itself. */
  static final int MOST = 4;

  private final Deque<InputStream> opened = new ArrayDeque<>();

  private UnpackedBackup(InputStream from) {
    super(from);
  }

  /** See {@link Codecs#unpack}. */
  static InputStream of(String object, InputStream from, boolean quick, int most)
      throws IOException {
    UnpackedBackup unwrapped = new UnpackedBackup(from);
    try {
      Wrapping wrapping = unwrapped.look();
      for (int left = most; wrapping != Wrapping.NONE; left--) {
        if (left == 0) {
          throw new UnusableObjectException(
              ErrorCode.SNAPSHOT_UNSUPPORTED,
              object,
              "is packed more than " + MOST + " times: unpack it, and store the snapshot itself");
        }
        int within = left - 1;
        InputStream in = unwrapped.in;
        unwrapped.in =
            switch (wrapping) {
              case NONE -> in;
              case GZIP -> new GzipSource(in, object, Codecs.inflater(quick));
              case ZSTD -> Codecs.withLibrary(object, () -> new ZstdSource(in, object));
              case ZIP -> new ZipArchive(in, object, head -> isBackup(head, within));
              case TAR -> new TarArchive(in, object, head -> isBackup(head, within));
            };
        unwrapped.opened.push(unwrapped.in);
        wrapping = unwrapped.look();
      }
      return unwrapped;
    } catch (IOException e) {
      unwrapped.close();
      throw e;
    }
  }

  /** Whether a file with this beginning is compressed, or an archive. */
  static boolean isWrapped(byte[] head) {
    return Wrapping.of(head) != Wrapping.NONE;
  }

  private static boolean isBackup(byte[] head, int most) {
    try (InputStream in = of("", new ByteArrayInputStream(head), false, most)) {
      byte[] first = UnpackedInputStream.beginning(in, FirstPage.BYTES);
      return FirstPage.begins(first) || SealFormat.of(first).isPresent();
    } catch (IOException e) {
      return false;
    }
  }

  private Wrapping look() throws IOException {
    byte[] head = UnpackedInputStream.beginning(in, Wrapping.HEAD_BYTES);
    in = new SequenceInputStream(new ByteArrayInputStream(head), in);
    return Wrapping.of(head);
  }

  /** Frees memory outside of the heap. */
  @Override
  public void close() throws IOException {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }
}
