package sh.crit.e2d.snapshot.internal.codec;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Objects;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.UnusableObjectException;

/**
 * A stream of unpacked content. After a read has failed, every later read throws the same
 * exception, so a caller that only inspects the first bytes can safely ignore a failure.
 */
abstract class UnpackedInputStream extends InputStream {
  private IOException failure;
  private boolean ended;

  /** Reads the first bytes of a stream. Returns fewer if the stream ends or is damaged. */
  static byte[] beginning(InputStream in, int length) throws IOException {
    byte[] first = new byte[length];
    int filled = 0;
    try {
      int done = in.read(first, 0, length);
      while (done > 0) {
        filled += done;
        done = in.read(first, filled, length - filled);
      }
    } catch (UnusableObjectException e) {
      // Damage is ignored here, because the bytes read so far may explain the problem better. The
      // next read fails again.
      if (e.error().code() != ErrorCode.SNAPSHOT_DAMAGED) {
        throw e;
      }
    }
    return Arrays.copyOf(first, filled);
  }

  /**
   * Reads like {@link #read(byte[], int, int)}. The length is always above 0, and the method is not
   * called again after it has returned -1.
   */
  protected abstract int next(byte[] bytes, int offset, int length) throws IOException;

  /** Frees native memory when the stream is closed. */
  protected void end() throws IOException {}

  @Override
  public final int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public final int read(byte[] bytes, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    if (failure != null) {
      throw failure;
    }
    if (length == 0 || ended) {
      return ended ? -1 : 0;
    }
    try {
      int done = next(bytes, offset, length);
      ended = done < 0;
      return done;
    } catch (IOException e) {
      failure = e;
      throw e;
    }
  }

  @Override
  public final void close() throws IOException {
    failure = new IOException("closed");
    end();
  }
}
