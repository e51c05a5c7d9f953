package sh.crit.e2d.spi.http;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Objects;
import org.osgi.annotation.versioning.ConsumerType;
import sh.crit.e2d.api.error.E2dException;

/**
 * Reads immutable content. If a connection breaks or ends early, a new one continues at the same
 * position, a limited number of times. {@link HttpApi#read} uses this class; it is public for
 * plugins that use another HTTP library. Not thread-safe.
 */
public final class ResumingStream extends InputStream {
  private static final int RESUMPTIONS = 5;

  // The count of resumptions is reset once a connection has delivered this many bytes.
  private static final long PROGRESS = 16L << 20;

  /** Opens a connection at a position, and does its own retries. */
  @ConsumerType
  public interface Connections {
    /**
     * Returns the content from the given position on. Closing the stream must not wait for the
     * unread content.
     */
    InputStream from(long position) throws E2dException;
  }

  private final String url;
  private final Connections connections;
  private final long end;
  private InputStream in;
  private long position;
  private long brokenAt;
  private int resumptions;

  /**
   * Opens the first connection, if there is something to read.
   *
   * @param url the URL to show in messages
   * @param end the total length of the content
   */
  public ResumingStream(String url, Connections connections, long offset, long end)
      throws E2dException {
    this.url = url;
    this.connections = connections;
    this.end = end;
    this.position = offset;
    this.brokenAt = offset;
    this.in = offset < end ? connections.from(offset) : null;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    if (length == 0) {
      return 0;
    }
    while (position < end) {
      if (in == null) {
        in = reopen();
      }
      try {
        int count = in.read(bytes, offset, (int) Math.min(length, end - position));
        if (count >= 0) {
          position += count;
          return count;
        }
        throw new EOFException("the connection ended early");
      } catch (IOException e) {
        broken(e);
      }
    }
    return -1;
  }

  private InputStream reopen() throws IOException {
    try {
      return connections.from(position);
    } catch (E2dException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private void broken(IOException e) throws IOException {
    close();
    if (Thread.currentThread().isInterrupted()) {
      throw (IOException) new InterruptedIOException(url + ": interrupted").initCause(e);
    }
    if (position - brokenAt >= PROGRESS) {
      resumptions = 0;
    }
    brokenAt = position;
    if (++resumptions > RESUMPTIONS) {
      throw new IOException(
          url
              + ": the transfer failed at byte "
              + position
              + " of "
              + end
              + ": "
              + FailureWords.of(e),
          e);
    }
  }

  @Override
  public void close() throws IOException {
    if (in != null) {
      in.close();
      in = null;
    }
  }
}
