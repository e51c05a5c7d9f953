package sh.crit.e2d.internal.crypto;

import java.io.IOException;
import java.io.OutputStream;

/**
 * A stream that encodes what is written to it, and writes the result to a target stream, followed
 * by an end marker.
 *
 * <p>{@link #finish} writes the end marker; {@link #close} only releases resources. If a stream is
 * closed without {@link #finish}, for example after a failure, readers reject the output as
 * truncated: an incomplete backup must never look complete.
 *
 * <p><b>Lifecycle.</b> Write, finish, close. {@code finish} flushes the target stream, but its
 * owner must close it. <b>Threading.</b> One thread at a time. <b>Errors.</b> An {@link
 * IOException} of the target stream is passed on; after that, only {@code close} may be called.
 */
public abstract class FinishingOutputStream extends OutputStream {

  @Override
  public final void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public abstract void write(byte[] bytes, int offset, int length) throws IOException;

  /**
   * Writes buffered data and the end marker, and flushes the target stream. Nothing can be written
   * afterwards; a second call does nothing.
   */
  public abstract void finish() throws IOException;

  /** Releases threads and memory and writes nothing. A second call does nothing. */
  @Override
  public abstract void close() throws IOException;
}
