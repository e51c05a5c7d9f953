package sh.crit.e2d.snapshot.internal.codec;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Objects;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.UnusableObjectException;

/**
 * The unpacked content of a stream. After a failure every later read fails too, so that a caller
 * may ignore failures when it only checks the beginning.
 */
abstract class UnpackedInputStream extends InputStream {
  private IOException failure;
  private boolean ended;

  /** Returns the first bytes; fewer at the end, or if reading fails. */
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

  /** As {@link #read(byte[], int, int)}, with a length above 0; not called again after the end. */
  protected abstract int next(byte[] bytes, int offset, int length) throws IOException;

  /** Frees memory outside of the heap. */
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
