package sh.crit.e2d.spi.storage;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.osgi.annotation.versioning.ConsumerType;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * An upload to a store that takes large objects in chunks and small ones in one request. It buffers
 * the data, rejects further writes after a failure, and cleans up an incomplete upload exactly
 * once.
 */
public final class ChunkedUpload implements Upload {
  // Uses System.Logger, because the SPI depends only on the JDK. Its messages appear in e2d's
  // normal log.
  private static final Logger LOG = System.getLogger(ChunkedUpload.class.getName());
  private static final int FIRST_BUFFER = 64 << 10;

  private final int size;
  private final Chunks chunks;
  private final Consumer<? super Upload> ended;
  private final OutputStream stream = new Gathering();
  private final AtomicBoolean over = new AtomicBoolean();
  private byte[] buffer;
  private int length;
  private E2dException failure;

  /**
   * Uploads one object; implemented by plugins.
   *
   * <p><b>Threading.</b> One thread at a time, except for {@link #clear}, which another thread may
   * call during an upload when the store is closed.
   */
  @ConsumerType
  public interface Chunks {
    /** Sends a chunk of the full size; at least one more byte follows. */
    void send(byte[] chunk) throws E2dException;

    /**
     * Sends the remaining bytes, and makes the object visible if the condition holds at that
     * moment.
     *
     * @param rest the whole object if nothing was sent before, otherwise at least one byte
     * @return the new object
     * @throws E2dException as for {@link Upload#complete}
     */
    StoredObject finish(byte[] rest, Condition condition) throws E2dException;

    /**
     * Removes uploaded data that is not part of an object. Called once, whether the upload has
     * succeeded or failed, with the thread's interrupt flag cleared. The caller of {@code complete}
     * or {@code close} waits for this method, so it must make only one short attempt.
     */
    void clear() throws E2dException;
  }

  /**
   * @param size the size of a chunk in bytes, which is also the size of the buffer
   * @param ended called when the upload has ended, so that its store can forget it
   */
  public ChunkedUpload(int size, Chunks chunks, Consumer<? super Upload> ended) {
    this.size = size;
    this.chunks = chunks;
    this.ended = ended;
    this.buffer = new byte[Math.min(FIRST_BUFFER, size)];
  }

  @Override
  public OutputStream stream() {
    return stream;
  }

  private final class Gathering extends OutputStream {
    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
      try {
        gather(bytes, offset, count);
      } catch (E2dException e) {
        failure = e;
        throw new IOException(e.getMessage(), e);
      }
    }
  }

  private void gather(byte[] bytes, int offset, int count) throws E2dException {
    int taken = 0;
    while (taken < count) {
      usable();
      // A full chunk is only sent when more data follows, because the last chunk must not be empty.
      if (length == size) {
        chunks.send(buffer);
        length = 0;
      }
      int some = Math.min(count - taken, size - length);
      if (length + some > buffer.length) {
        buffer = Arrays.copyOf(buffer, Math.min(size, Math.max(2 * buffer.length, length + some)));
      }
      System.arraycopy(bytes, offset + taken, buffer, length, some);
      length += some;
      taken += some;
    }
  }

  private void usable() throws E2dException {
    if (failure != null) {
      throw failure;
    }
    if (over.get()) {
      throw new E2dException(
          ErrorCode.FAILED, "storage.write", "upload", "the upload was cancelled");
    }
  }

  @Override
  public StoredObject complete(Condition condition) throws E2dException {
    try {
      usable();
      return chunks.finish(Arrays.copyOf(buffer, length), condition);
    } finally {
      close();
    }
  }

  @Override
  public void close() {
    ended.accept(this);
    if (!over.compareAndSet(false, true)) {
      return;
    }
    // An interrupt must not prevent the removal of uploaded data.
    boolean interrupted = Thread.interrupted();
    try {
      chunks.clear();
    } catch (E2dException e) {
      LOG.log(
          Level.WARNING,
          "could not remove the data of an incomplete upload from the store: {0}",
          e.getMessage());
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
