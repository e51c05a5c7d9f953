package sh.crit.e2d.db.internal.watch;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.etcd.StreamBrokenException;
import sh.crit.e2d.db.internal.etcd.WatchStream;
import sh.crit.e2d.db.internal.txn.KeyRange;

/**
 * Watches a key range, and returns its changes revision by revision. Each revision is delivered
 * completely, once, and in order. After a broken connection the feed resumes at the next etcd
 * member. Not thread-safe, except for {@link #close}.
 *
 * <p>The feed buffers at most one response from etcd, and the beginning of a revision that spans
 * several responses.
 */
public final class Feed implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(Feed.class);
  private static final long PAUSE_MILLIS = 100;

  /** How long a member may take to respond. */
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long MAX_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final Etcd etcd;
  private final LongPredicate intact;
  private final KeyRange range;
  private final Deque<Revision> ready = new ArrayDeque<>();
  private final List<Event> begun = new ArrayList<>();

  /** The last revision that was added to {@link #ready}. */
  private long known;

  /** The ID of the cluster that {@code known} belongs to; 0 while unknown, as after a restore. */
  private long cluster;

  /**
   * The current timeout, doubled whenever a member does not respond. Otherwise a busy member that
   * must read many old revisions would be abandoned again and again before it can answer.
   */
  private long timeout = TIMEOUT_NANOS;

  /**
   * Whether the current stream was opened after an interruption, during which a restore may have
   * gone unnoticed.
   */
  private boolean resumed;

  private volatile long lastResponseNanos = System.nanoTime();
  private volatile WatchStream stream;
  private volatile boolean closed;

  /**
   * Creates a feed, which sends no request before the first read.
   *
   * @param after the revision after which the feed begins
   */
  public Feed(Etcd etcd, KeyRange range, long after) {
    this(etcd, range, after, revision -> true);
  }

  /**
   * Creates a feed that also detects a restore that keeps the cluster ID, even if the restored
   * cluster has since reached its previous revision again.
   *
   * @param intact tests whether the caller's state equals etcd's at a revision. It is called after
   *     every reconnect, because nothing in etcd's responses distinguishes such a restore from a
   *     restart
   */
  Feed(Etcd etcd, KeyRange range, long after, LongPredicate intact) {
    this.intact = intact;
    this.etcd = etcd;
    this.range = range;
    this.known = after;
  }

  /**
   * Restarts the feed after a revision at which the caller has just read the range. The feed
   * connects at once, so that the caller's state need not be checked for a restore.
   *
   * @param of the ID of the cluster to which the revision belongs
   */
  public void restart(long after, long of) {
    disconnect();
    ready.clear();
    known = after;
    cluster = of;
    try {
      stream = new WatchStream(etcd, range.from(), range.to(), known + 1, timeout);
      resumed = false;
      throwIfClosed();
    } catch (StreamBrokenException | E2dbException e) {
      LOGGER.debug("a watch connects again at its next read: {}", e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Returns the {@link System#nanoTime} of the last response from a member. A member responds every
   * few seconds.
   */
  long lastResponseNanos() {
    return lastResponseNanos;
  }

  /** Returns the last revision that the feed has received completely. */
  long known() {
    return known;
  }

  /**
   * Returns the ID of the cluster of the last known revision; 0 while unknown, as after a restore.
   */
  long cluster() {
    return cluster;
  }

  /**
   * Returns the next revision with changes, or a revision without events that only reports
   * progress.
   *
   * @return empty if no revision arrived in time, whether or not a member could be reached
   * @throws E2dbException COMPACTED if etcd no longer has the next changes, in which case the
   *     caller must read the range again and call {@link #restart}; REFUSED, CLOSED
   */
  public Optional<Revision> next(long nanos) {
    throwIfClosed();
    long end = System.nanoTime() + nanos;
    long left = Math.max(nanos, 1);
    while (ready.isEmpty() && left > 0) {
      try {
        receive(left);
      } catch (StreamBrokenException e) {
        throwIfClosed();
        LOGGER.debug("a watch continues at the next member: {}", e.getMessage());
        disconnect();
        timeout = e.isSilence() ? Math.min(2 * timeout, MAX_TIMEOUT_NANOS) : timeout;
        etcd.pause(Math.min(PAUSE_MILLIS, TimeUnit.NANOSECONDS.toMillis(left) + 1));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new E2dbException(Reason.UNAVAILABLE, "", "interrupted while watching", e);
      }
      left = end - System.nanoTime();
    }
    return Optional.ofNullable(ready.poll());
  }

  private void receive(long nanos) throws StreamBrokenException, InterruptedException {
    if (stream == null) {
      resumed = true;
      // Check first that a member answers, because opening a stream may take longer than the caller
      // waits.
      if (!etcd.answers(range.from())) {
        throwIfClosed();
        return;
      }
      stream = new WatchStream(etcd, range.from(), range.to(), known + 1, timeout);
    }
    throwIfClosed();
    Optional<WatchResponse> answer = stream.read(nanos);
    if (stream.hasAnswered()) {
      lastResponseNanos = System.nanoTime();
    }
    if (answer.isPresent()) {
      take(answer.get());
    }
  }

  boolean isClosed() {
    return closed;
  }

  private void throwIfClosed() {
    if (closed) {
      disconnect();
      throw new E2dbException(Reason.CLOSED, "", "the watch is closed; open another");
    }
  }

  private void take(WatchResponse answer) throws StreamBrokenException {
    long from = answer.getHeader().getClusterId();
    boolean another = cluster != 0 && from != cluster;
    boolean opened = answer.getCreated() && !answer.getCanceled();
    boolean restored = another || (opened && showsRestore(answer.getHeader()));

    if (restored || answer.getCompactRevision() > 0) {
      disconnect();
      cluster = restored ? 0 : cluster;
      throw new E2dbException(
          Reason.COMPACTED,
          "",
          restored
              ? "the cluster was restored from a backup"
              : "etcd has compacted what follows revision " + known);
    }
    if (answer.getCanceled()) {
      refuse(answer.getCancelReason());
    }
    long before = known;
    answer.getEventsList().forEach(this::add);
    if (answer.getEventsCount() > 0 && !WatchStream.isFragment(answer)) {
      finish();
    }
    boolean progress = answer.getEventsCount() == 0 && !answer.getCreated();
    if (progress && answer.getHeader().getRevision() > known) {
      known = answer.getHeader().getRevision();
      ready.add(new Revision(known, List.of()));
    }
    cluster = known > before ? from : cluster;
    // Reset the timeout once the watch has caught up.
    timeout = known >= answer.getHeader().getRevision() ? TIMEOUT_NANOS : timeout;
  }

  /**
   * Whether the cluster was restored: it is behind the known revision, or has different data at
   * that revision. A low revision from one member is no proof, because that member may just be
   * lagging.
   */
  private boolean showsRestore(ResponseHeader header) throws StreamBrokenException {
    try {
      return (header.getRevision() < known && etcd.revision(range.from()) < known)
          || (resumed && !intact.test(known));
    } catch (E2dbException e) {
      if (e.reason() == Reason.UNAVAILABLE) {
        throw new StreamBrokenException(e.getMessage());
      }
      disconnect();
      throw e;
    }
  }

  private static void refuse(String reason) throws StreamBrokenException {
    if (reason.contains("permission denied")) {
      throw new E2dbException(Reason.REFUSED, "", "etcd: " + reason);
    }
    throw new StreamBrokenException(reason);
  }

  private void add(Event event) {
    long revision = event.getKv().getModRevision();
    if (revision <= known) {
      return;
    }
    if (!begun.isEmpty() && begun.get(0).getKv().getModRevision() != revision) {
      finish();
    }
    begun.add(event);
  }

  private void finish() {
    if (!begun.isEmpty()) {
      known = begun.get(0).getKv().getModRevision();
      ready.add(new Revision(known, begun));
      begun.clear();
    }
  }

  private void disconnect() {
    begun.clear();
    WatchStream old = stream;
    stream = null;
    if (old != null) {
      old.close();
    }
  }

  /** Closes the feed; a waiting caller gets CLOSED. */
  @Override
  public void close() {
    closed = true;
    WatchStream open = stream;
    if (open != null) {
      open.close();
    }
  }
}
