package sh.crit.e2d.snapshot.internal.codec;

import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import sh.crit.e2d.internal.crypto.FinishingOutputStream;

/**
 * Compresses into one zstd frame with a checksum, so that a truncated file is detected.
 *
 * <p>It uses the native zstd library, because the pure Java aircompressor reads only small windows
 * and needs {@code sun.misc.Unsafe}.
 */
final class ZstdSink extends FinishingOutputStream {
  private final Detachable below;
  private final ZstdOutputStreamNoFinalizer frame;
  private boolean finished;

  /**
   * @param level the compression level, 1 to 19
   */
  ZstdSink(OutputStream to, int level) throws IOException {
    this.below = new Detachable(to);
    this.frame = new ZstdOutputStreamNoFinalizer(below, level);
    frame.setChecksum(true);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (finished) {
      throw new IOException("the backup is already complete");
    }
    frame.write(bytes, offset, length);
  }

  @Override
  public void finish() throws IOException {
    if (!finished) {
      finished = true;
      frame.close();
    }
  }

  /**
   * Frees the library's memory without completing the output. The library frees it only after
   * writing the end of the frame, so that end is written and discarded.
   */
  @Override
  public void close() throws IOException {
    finished = true;
    below.detach();
    frame.close();
  }

  /**
   * Keeps the destination open when the frame is closed, and discards all output after {@link
   * #detach}.
   */
  private static final class Detachable extends FilterOutputStream {
    Detachable(OutputStream to) {
      super(to);
    }

    void detach() {
      out = OutputStream.nullOutputStream();
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      out.write(bytes, offset, length);
    }

    @Override
    public void close() throws IOException {
      flush();
    }
  }
}
