package sh.crit.e2d.common.files;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import sh.crit.e2d.common.concurrent.DaemonThreads;

/**
 * A stream that syncs its data to disk at regular steps. Otherwise the kernel would only start
 * writing when the data fills a tenth of the memory, and all other durable writes, such as etcd's,
 * would have to wait behind it. A writer that is faster than the disk is blocked, so no sync has
 * more than one step of data to write.
 *
 * <p>Only one thread may write. Each sync runs on a short-lived background thread.
 */
public final class SyncingOutput extends FilterOutputStream {
  private static final long STEP = 16 << 20;

  private final Sync sync;
  private final long step;
  private long since;
  private long waitedNanos;

  /** The last sync. The kernel reports a failure only once, so the result is kept here. */
  private Optional<FutureTask<Void>> running = Optional.empty();

  /** Blocks until everything written so far is on the disk. May be called from any thread. */
  interface Sync {
    void run() throws IOException;
  }

  /** Creates a stream that writes to a file. Closing the stream closes the file. */
  public SyncingOutput(FileChannel file) {
    this(Channels.newOutputStream(file), () -> file.force(false), STEP);
  }

  /**
   * Creates the stream.
   *
   * @param step the number of bytes between two syncs
   */
  SyncingOutput(OutputStream to, Sync sync, long step) {
    super(to);
    this.sync = sync;
    this.step = step;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    out.write(bytes, offset, length);
    since += length;
    if (since >= step) {
      long before = System.nanoTime();
      settle();
      waitedNanos += System.nanoTime() - before;
      since = 0;
      begin();
    }
  }

  /** Returns how long writes have waited for the disk. */
  public Duration waited() {
    return Duration.ofNanos(waitedNanos);
  }

  private void begin() {
    FutureTask<Void> task =
        new FutureTask<>(() -> {
          sync.run();
          return null;
        });
    running = Optional.of(task);
    DaemonThreads.named("e2d-file-sync").newThread(task).start();
  }

  /**
   * Waits until the running sync, if any, has finished.
   *
   * @throws IOException if a sync has failed; all later calls then fail too
   */
  public void settle() throws IOException {
    if (running.isEmpty()) {
      return;
    }
    try {
      running.get().get();
    } catch (ExecutionException e) {
      throw new IOException(e.getCause().getMessage(), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while the disk was busy");
    }
  }
}
