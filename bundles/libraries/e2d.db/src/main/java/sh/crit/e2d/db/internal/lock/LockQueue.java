package sh.crit.e2d.db.internal.lock;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event.EventType;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeRequest.SortOrder;
import io.etcd.jetcd.api.RangeRequest.SortTarget;
import io.etcd.jetcd.api.RangeResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.ArgumentChecks;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.key.KeyBytes;
import sh.crit.e2d.db.internal.txn.KeyRange;
import sh.crit.e2d.db.internal.watch.Feed;

/**
 * The queue for one lock or election. Each client adds a ticket, which is a key with a lease, and
 * the oldest ticket holds the lock.
 */
final class LockQueue {
  private final Etcd etcd;
  private final ByteString prefix;
  private final Duration timeToLive;

  LockQueue(Etcd etcd, ByteString prefix, Duration timeToLive) {
    this.etcd = etcd;
    this.prefix = prefix;
    this.timeToLive = timeToLive;
  }

  /**
   * Joins the queue and waits until the new ticket is first; empty if that takes longer than the
   * timeout.
   */
  Optional<LockTicket> first(ByteString value, Duration timeout) {
    long end = ArgumentChecks.end(timeout, "E2db.locks");
    if (timeout.isZero() && !leader().getKvsList().isEmpty()) {
      return Optional.empty();
    }
    do {
      LockTicket ticket = new LockTicket(etcd, prefix, value, timeToLive);
      boolean first = false;
      try {
        first = awaitTurn(ticket, end);
        if (first) {
          return Optional.of(ticket);
        }
      } finally {
        if (!first) {
          ticket.close();
        }
      }
      // If the ticket's lease has expired, join the queue again with a new ticket.
    } while (end - System.nanoTime() > 0);
    return Optional.empty();
  }

  private boolean awaitTurn(LockTicket ticket, long end) {
    while (ticket.isKept()) {
      RangeResponse last = readTickets(ticket.token(), SortOrder.DESCEND, 2);
      if (last.getKvsCount() == 0 || !last.getKvs(0).getKey().equals(ticket.key())) {
        // A restore of the cluster has removed the ticket, and no lease renewal has detected that
        // yet.
        return false;
      }
      if (last.getKvsCount() == 1) {
        return ticket.isKept();
      }
      if (!awaitGone(last.getKvs(1), last.getHeader().getRevision(), ticket, end)) {
        return false;
      }
    }
    return false;
  }

  /**
   * Waits until the preceding ticket is deleted. Only that ticket is watched, so that a release
   * wakes only one waiter.
   */
  private boolean awaitGone(KeyValue before, long revision, LockTicket ticket, long end) {
    try (Feed feed = new Feed(etcd, KeyRange.of(before.getKey()), revision)) {
      long left = end - System.nanoTime();
      while (left > 0 && ticket.isKept()) {
        boolean gone =
            feed.next(Math.min(left, TimeUnit.SECONDS.toNanos(1)))
                .filter(change ->
                    change.events().stream().anyMatch(event -> event.getType() == EventType.DELETE))
                .isPresent();
        if (gone) {
          return true;
        }
        left = end - System.nanoTime();
      }
      return !ticket.isKept();
    } catch (E2dbException e) {
      if (e.reason() == Reason.COMPACTED) {
        return true;
      }
      throw e;
    }
  }

  /**
   * Reads tickets from one end of the queue.
   *
   * @param newest the highest create revision to include; 0 for no limit
   */
  private RangeResponse readTickets(long newest, SortOrder order, int limit) {
    return etcd.range(
        RangeRequest.newBuilder()
            .setKey(prefix)
            .setRangeEnd(KeyBytes.endOf(prefix))
            .setMaxCreateRevision(newest)
            .setSortTarget(SortTarget.CREATE)
            .setSortOrder(order)
            .setLimit(limit)
            .build());
  }

  /** Returns the first ticket, and the revision at which it was read. */
  RangeResponse leader() {
    return readTickets(0, SortOrder.ASCEND, 1);
  }

  /** Watches the queue for changes after the given revision. */
  Feed feed(long after) {
    return new Feed(etcd, new KeyRange(prefix, KeyBytes.endOf(prefix)), after);
  }
}
