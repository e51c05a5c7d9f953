package sh.crit.e2d.etcd.restore.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.common.concurrent.DaemonThreads;

/**
 * Repeatedly syncs a file to disk while another process writes it. This saves time, because etcd's
 * restore tool copies and scans the whole database before it syncs.
 */
final class EarlySync implements AutoCloseable {
  private static final long PAUSE_MILLIS = 10;

  private final CountDownLatch closed = new CountDownLatch(1);

  /** Completes with the failure of a sync, or with null on success. */
  private final CompletableFuture<IOException> work;

  /** Returns when everything in a file is on the disk. */
  interface Sync {
    void of(Path file) throws IOException;
  }

  /**
   * @param file the file to sync, which need not exist yet
   */
  EarlySync(Path file, Sync sync) {
    work =
        CompletableFuture.supplyAsync(
            () -> failureOfSyncing(file, sync),
            task -> DaemonThreads.named("e2d-restore-sync").newThread(task).start());
  }

  private IOException failureOfSyncing(Path file, Sync sync) {
    try {
      while (!closed.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
        if (Files.exists(file)) {
          sync.of(file);
        }
      }
      return null;
    } catch (IOException e) {
      return e;
    } catch (InterruptedException e) {
      return new IOException("interrupted", e);
    }
  }

  /**
   * Waits for the last sync.
   *
   * @throws IOException if a sync has failed, because the kernel may report the error only to this
   *     process and not to the writer
   */
  @Override
  public void close() throws IOException {
    closed.countDown();
    IOException failure = work.join();
    if (failure != null) {
      throw failure;
    }
  }
}
