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
 * Syncs data to the disk continuously. The kernel would only start writing back when a tenth of the
 * memory is full, and all other durable writes, such as etcd's, would then have to wait for all of
 * that data. A writer that is faster than the disk waits, so no sync has more than one step to
 * write.
 *
 * <p>One thread writes. A second thread exists only during a sync, and waits for the disk.
 */
public final class SyncingOutput extends FilterOutputStream {
  private static final long STEP = 16 << 20;

  private final Sync sync;
  private final long step;
  private long since;
  private long waitedNanos;

  /** The last sync. The kernel reports a failure only once, so the result is kept here. */
  private Optional<FutureTask<Void>> running = Optional.empty();

  /** Returns when everything written until now is on the disk. Any thread. */
  interface Sync {
    void run() throws IOException;
  }

  /** Writes to a file, and closes it at the end. */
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
   * Waits until the disk is idle.
   *
   * @throws IOException when writing to the disk has failed, at this and all later calls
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
