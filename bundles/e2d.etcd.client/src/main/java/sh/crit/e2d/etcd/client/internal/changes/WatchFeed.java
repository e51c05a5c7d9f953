package sh.crit.e2d.etcd.client.internal.changes;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Feed;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.etcd.restore.SpooledChanges;

/**
 * Delivers the revisions of a watch through a queue. A background thread receives them as they
 * arrive, so that it can record their arrival times. The thread pauses while the queue is full, so
 * a slow reader slows down the member's sending, and memory stays bounded.
 */
final class WatchFeed implements Feed {
  /** The maximum size of the queued revisions. */
  private static final int AHEAD_BYTES = 4 << 20;

  /** The memory that a queued revision takes in addition to its changes. */
  private static final int REVISION_BYTES = 128;

  /**
   * If the queue is empty right after a revision was read, more are likely to follow. The reader
   * then pauses this long to let them accumulate, instead of being woken for each.
   */
  private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private static final Arrival END = new Arrival(Optional.empty(), 0);

  private final String url;
  private final Path spool;
  private final Thread receiver;
  private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
  private final Semaphore space = new Semaphore(AHEAD_BYTES);
  private volatile Throwable failure;
  private boolean busy;

  private record Arrival(Optional<Revision> revision, int weight) {}

  private WatchFeed(String url, WatchCall call, Path spool) {
    this.url = url;
    this.spool = spool;
    this.receiver = DaemonThreads.named("e2d-etcd-watch").newThread(() -> receive(call));
  }

  /**
   * Starts reading a watch. The feed closes the watch when it stops.
   *
   * @param spool the directory for large revisions
   */
  static WatchFeed of(String url, WatchCall call, Path spool) {
    WatchFeed feed = new WatchFeed(url, call, spool);
    feed.receiver.start();
    return feed;
  }

  /** Receives revisions, and passes any failure, even an OutOfMemoryError, to the reader. */
  private void receive(WatchCall call) {
    try (call) {
      call.waitForEver();
      while (true) {
        receiveRevision(call);
      }
    } catch (E2dException | InterruptedException | RuntimeException | Error e) {
      failure = e;
    } finally {
      arrivals.add(END);
    }
  }

  private void receiveRevision(WatchCall call) throws E2dException, InterruptedException {
    long number = call.nextRevision();
    Instant observed = Instant.now();
    try (SpooledChanges.Builder changes = new SpooledChanges.Builder(spool)) {
      for (Optional<Change> next = call.nextChange(); next.isPresent(); next = call.nextChange()) {
        changes.add(next.get());
      }
      int weight = (int) Math.min(changes.weight() + REVISION_BYTES, AHEAD_BYTES);
      space.acquire(weight);
      arrivals.add(
          new Arrival(Optional.of(new Revision(number, observed, changes.build())), weight));
    }
  }

  @Override
  public Optional<Revision> next(Duration wait) throws E2dException {
    long pause = busy && arrivals.isEmpty() ? Math.min(wait.toNanos(), GATHER_NANOS) : 0;
    LockSupport.parkNanos(pause);
    Arrival arrival;
    try {
      arrival = arrivals.poll(wait.toNanos() - pause, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure(ErrorCode.CANCELLED, "interrupted", e);
    }
    busy = arrival != null;
    if (arrival == null) {
      return Optional.empty();
    }
    if (arrival.revision().isEmpty()) {
      arrivals.add(END);
      throw ended();
    }
    space.release(arrival.weight());
    return arrival.revision();
  }

  private E2dException ended() {
    return failure instanceof E2dException known
        ? known
        : failure(ErrorCode.FAILED, "the watch has ended: " + failure, failure);
  }

  private E2dException failure(ErrorCode code, String what, Throwable cause) {
    return new E2dException(code, WatchCall.OPERATION, url, url + ": " + what, cause);
  }

  /** Interrupts the receiving thread, which also aborts its read from the connection. */
  @Override
  public void close() {
    receiver.interrupt();
  }
}
