package sh.crit.e2d.db.internal.lock;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.ArgumentChecks;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.key.Layout;
import sh.crit.e2d.db.internal.key.Parts;
import sh.crit.e2d.db.internal.watch.Feed;
import sh.crit.e2d.db.lock.Election;
import sh.crit.e2d.db.lock.HeldLock;
import sh.crit.e2d.db.lock.Leader;
import sh.crit.e2d.db.lock.Leadership;
import sh.crit.e2d.db.lock.Locks;

/** The locks of a database, which are released when it is closed. */
public final class LockService implements AutoCloseable {
  /**
   * The shortest time to live. etcd grants no lease shorter than its longest election timeout,
   * rounded up to whole seconds.
   */
  private static final Duration MIN = Duration.ofSeconds(2);

  private final Etcd etcd;
  private final Layout layout;
  private final Set<HeldTicket> held = ConcurrentHashMap.newKeySet();

  public LockService(Etcd etcd, Layout layout) {
    this.etcd = etcd;
    this.layout = layout;
  }

  /**
   * Returns an API for locks whose leases have this time to live.
   *
   * @throws E2dbException BAD_CONFIGURATION
   */
  public Locks locks(Duration timeToLive) {
    ArgumentChecks.notNull(timeToLive, Reason.BAD_CONFIGURATION, "E2db.locks", "a time to live");
    if (timeToLive.compareTo(MIN) < 0) {
      throw new E2dbException(
          Reason.BAD_CONFIGURATION,
          "E2db.locks",
          timeToLive + " is too short for a lease in etcd; pass " + MIN + " or more");
    }
    return new Named(timeToLive);
  }

  /**
   * Encodes a string from the caller as UTF-8.
   *
   * @throws E2dbException BAD_VALUE for null, and for a string that has no UTF-8 form
   */
  static ByteString utf8(String subject, String what, String text) {
    if (text == null) {
      throw new E2dbException(Reason.BAD_VALUE, subject, what + " is null; pass one");
    }
    try {
      return ByteString.copyFromUtf8(Parts.wellFormed(text));
    } catch (IllegalArgumentException e) {
      throw new E2dbException(Reason.BAD_VALUE, subject, what + " " + e.getMessage(), e);
    }
  }

  private final class Named implements Locks {
    private final Duration timeToLive;

    Named(Duration timeToLive) {
      this.timeToLive = timeToLive;
    }

    @Override
    public Optional<HeldLock> acquire(String name, Duration timeout) {
      return queue(layout.locks(), name)
          .first(ByteString.EMPTY, timeout)
          .map(ticket -> new HeldTicket(name, ticket, held));
    }

    @Override
    public Election election(String name) {
      return new NamedElection(name, queue(layout.elections(), name));
    }

    private LockQueue queue(ByteString all, String name) {
      if (utf8("E2db.locks", "the name", name).isEmpty()) {
        throw new E2dbException(Reason.BAD_VALUE, "E2db.locks", "the name is empty; pass one");
      }
      String part = URLEncoder.encode(name, StandardCharsets.UTF_8) + "/";
      return new LockQueue(etcd, all.concat(ByteString.copyFromUtf8(part)), timeToLive);
    }
  }

  /**
   * An election. Candidates queue as they do for a lock: the oldest key in the queue belongs to the
   * leader, and holds the leader's value.
   */
  private final class NamedElection implements Election {
    private final String name;
    private final LockQueue queue;

    NamedElection(String name, LockQueue queue) {
      this.name = name;
      this.queue = queue;
    }

    @Override
    public Optional<Leadership> campaign(String value, Duration timeout) {
      return queue
          .first(utf8(name, "the value", value), timeout)
          .map(ticket -> new HeldTicket(name, ticket, held));
    }

    @Override
    public Optional<Leader> leader() {
      return leader(queue.leader());
    }

    private static Optional<Leader> leader(RangeResponse answer) {
      return answer.getKvsList().stream()
          .findFirst()
          .map(kv -> new Leader(kv.getValue().toStringUtf8(), kv.getCreateRevision()));
    }

    @Override
    public Optional<Leader> observe(Optional<Leader> known, Duration timeout) {
      long end = ArgumentChecks.end(timeout, "Election.observe");
      RangeResponse now = queue.leader();
      try (Feed feed = queue.feed(now.getHeader().getRevision())) {
        while (leader(now).equals(known) && end - System.nanoTime() > 0) {
          if (changed(feed, end - System.nanoTime())) {
            now = queue.leader();
          }
        }
      }
      return leader(now);
    }

    private boolean changed(Feed feed, long nanos) {
      try {
        return feed.next(nanos).isPresent();
      } catch (E2dbException e) {
        if (e.reason() != Reason.COMPACTED) {
          throw e;
        }
        ResponseHeader now = queue.leader().getHeader();
        feed.restart(now.getRevision(), now.getClusterId());
        return true;
      }
    }
  }

  /** Releases all locks; their holders are notified of the loss. */
  @Override
  public void close() {
    boolean answers = true;
    for (HeldTicket lock : held) {
      answers = lock.evict("the database is closed", answers);
    }
  }
}
