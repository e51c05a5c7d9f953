package sh.crit.e2d.snapshot.internal.codec;

import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.internal.crypto.UnusableObjectException;

/** A stream that reads a backup after removing the compression and archive layers around it. */
final class UnpackedBackup extends FilterInputStream {
  /**
   * The maximum number of layers. It is enough for every real file, and stops a file that unpacks
   * to itself.
   */
  static final int MAX = 4;

  private final Deque<InputStream> opened = new ArrayDeque<>();

  private UnpackedBackup(InputStream from) {
    super(from);
  }

  /** See {@link Codecs#unpack}. */
  static InputStream of(String object, InputStream from, int most) throws IOException {
    return of(object, from, most, UnpackedBackup::isWrapped);
  }

  /** Removes compression and archive layers as long as {@code opens} accepts their first bytes. */
  static InputStream of(String object, InputStream from, int most, Predicate<byte[]> opens)
      throws IOException {
    UnpackedBackup unwrapped = new UnpackedBackup(from);
    try {
      byte[] head = unwrapped.peek();
      for (int left = most; opens.test(head); left--) {
        if (left == 0) {
          throw new UnusableObjectException(
              ErrorCode.SNAPSHOT_UNSUPPORTED,
              object,
              "is packed more than " + MAX + " times: unpack it, and store the snapshot itself");
        }
        unwrapped.in = open(object, unwrapped.in, head, left - 1);
        unwrapped.opened.push(unwrapped.in);
        head = unwrapped.peek();
      }
      return unwrapped;
    } catch (IOException e) {
      unwrapped.close();
      throw e;
    }
  }

  /** Whether a file with this beginning is compressed, or an archive. */
  static boolean isWrapped(byte[] head) {
    return isZip(head) || Compression.of(head) != Compression.NONE || TarArchive.begins(head);
  }

  private static boolean isZip(byte[] head) {
    int signature = Compression.word(head);
    return signature == ZipArchive.FILE || signature == ZipArchive.END;
  }

  /** Opens the outermost layer of a file for which {@link #isWrapped} is true. */
  private static InputStream open(String object, InputStream in, byte[] head, int most)
      throws IOException {
    if (isZip(head)) {
      return new ZipArchive(in, object, file -> isBackup(file, most));
    }
    return switch (Compression.of(head)) {
      case GZIP -> new GzipSource(in, object);
      case ZSTD -> Codecs.withLibrary(object, () -> new ZstdSource(in, object));
      case NONE -> new TarArchive(in, object, file -> isBackup(file, most));
    };
  }

  private static boolean isBackup(byte[] head, int most) {
    try (InputStream in = of("", new ByteArrayInputStream(head), most)) {
      byte[] first = UnpackedInputStream.beginning(in, FirstPage.BYTES);
      return FirstPage.begins(first) || SealFormat.of(first).isPresent();
    } catch (IOException e) {
      return false;
    }
  }

  private byte[] peek() throws IOException {
    byte[] head = UnpackedInputStream.beginning(in, TarArchive.BLOCK);
    in = new SequenceInputStream(new ByteArrayInputStream(head), in);
    return head;
  }

  /** Closes all layers, which frees their native memory. */
  @Override
  public void close() throws IOException {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }
}
