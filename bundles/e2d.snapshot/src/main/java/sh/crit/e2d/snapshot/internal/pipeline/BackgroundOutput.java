package sh.crit.e2d.snapshot.internal.pipeline;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import sh.crit.e2d.common.concurrent.DaemonThreads;

/**
 * An output stream that writes to the underlying stream on another thread. One buffer is filled
 * while the other is written. A write failure is thrown by a later call, at the latest by {@link
 * #flush}.
 */
class BackgroundOutput extends OutputStream {
  /**
   * The buffer is large, because each handover between threads costs time. Short streams use a
   * smaller one.
   */
  private static final int BUFFER_BYTES = 1 << 20;

  /** The thread exits after a second without work, because a BackgroundDigest is never closed. */
  private final Executor thread =
      new ThreadPoolExecutor(
          0, 1, 1, SECONDS, new LinkedBlockingQueue<>(), DaemonThreads.named("e2d-backup-stream"));

  private final OutputStream to;
  private byte[] filling = new byte[BUFFER_BYTES / 4];
  private byte[] writing = new byte[0];
  private int filled;

  /** The pending background write. Completes with its exception, or with null on success. */
  private CompletableFuture<IOException> work = CompletableFuture.completedFuture(null);

  BackgroundOutput(OutputStream to) {
    this.to = to;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      if (filled == filling.length) {
        handOver();
      }
      int take = Math.min(length - done, filling.length - filled);
      System.arraycopy(bytes, offset + done, filling, filled, take);
      filled += take;
      done += take;
    }
  }

  private void handOver() throws IOException {
    await();
    byte[] full = filling;
    int length = filled;
    filling = writing.length < BUFFER_BYTES ? new byte[BUFFER_BYTES] : writing;
    writing = full;
    filled = 0;
    work = CompletableFuture.supplyAsync(() -> failureOfWriting(full, length), thread);
  }

  private IOException failureOfWriting(byte[] bytes, int length) {
    try {
      to.write(bytes, 0, length);
      return null;
    } catch (IOException e) {
      return e;
    }
  }

  private void await() throws IOException {
    IOException failure = work.join();
    if (failure != null) {
      throw failure;
    }
  }

  @Override
  public void flush() throws IOException {
    await();
    to.write(filling, 0, filled);
    filled = 0;
    to.flush();
  }

  /**
   * Discards unflushed bytes. The underlying stream stays open, and nothing is written to it
   * afterwards.
   */
  @Override
  public void close() {
    work.join();
  }
}
