package sh.crit.e2d.crypto.internal.seal;

import java.io.IOException;
import java.util.Objects;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.OpenedInputStream;
import sh.crit.e2d.internal.crypto.UnusableObjectException;

/** A stream that decrypts a backup object piece by piece. After a failure, all reads fail. */
abstract class CheckedStream extends OpenedInputStream {
  private final String object;
  private byte[] piece = new byte[0];
  private int next;
  private int end;
  private IOException failure;

  CheckedStream(String object) {
    this.object = object;
  }

  /**
   * Decrypts the next piece and passes it to {@link #offer}.
   *
   * @return false at the end of a complete object
   */
  abstract boolean advance() throws IOException;

  final void offer(byte[] bytes, int offset, int length) {
    piece = bytes;
    next = offset;
    end = offset + length;
  }

  final UnusableObjectException damaged(String what) {
    return UnusableObjectException.damaged(object, what);
  }

  /**
   * Returns the error for formats that cannot distinguish damage from a wrong key. Its code is
   * WRONG_KEY, because a wrong key can be corrected.
   */
  final UnusableObjectException otherKeyOrDamaged() {
    return new UnusableObjectException(
        ErrorCode.WRONG_KEY, object, "is damaged, or was encrypted with another key than caKey");
  }

  @Override
  public final int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public final int read(byte[] bytes, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    if (length == 0) {
      return 0;
    }
    if (failure != null) {
      throw failure;
    }
    try {
      while (next == end) {
        if (!advance()) {
          return -1;
        }
      }
    } catch (IOException e) {
      failure = e;
      throw e;
    }
    int take = Math.min(length, end - next);
    System.arraycopy(piece, next, bytes, offset, take);
    next += take;
    return take;
  }
}
