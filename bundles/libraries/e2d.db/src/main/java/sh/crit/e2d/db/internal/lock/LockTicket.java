package sh.crit.e2d.db.internal.lock;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.etcd.KeepAlive;
import sh.crit.e2d.db.internal.etcd.Requests;
import sh.crit.e2d.db.internal.etcd.StreamBrokenException;

/**
 * A place in the queue of a lock or election: a key with its own lease, which a thread renews. The
 * ticket whose key was created first holds the lock. Safe for use by several threads.
 */
final class LockTicket implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(LockTicket.class);

  /** Used to round up, because a lease's time to live is in whole seconds. */
  private static final long ALMOST_SECOND = TimeUnit.SECONDS.toNanos(1) - 1;

  private final Etcd etcd;
  private final long lease;
  private final ByteString key;
  private final long token;
  private final LockRenewer keeper;
  private final List<Consumer<String>> notices = new ArrayList<>();

  private boolean ended;
  private String loss;

  /**
   * Adds a new ticket to the end of a queue.
   *
   * @param queue the prefix of the queue's keys
   */
  LockTicket(Etcd etcd, ByteString queue, ByteString value, Duration timeToLive) {
    this.etcd = etcd;
    long asked = System.nanoTime();
    LeaseGrantResponse granted = etcd.grant(timeToLive.plusNanos(ALMOST_SECOND).toSeconds());
    this.lease = granted.getID();
    // Use the key format of etcdctl lock and etcdctl elect, so that they can join the same queue.
    this.key = queue.concat(ByteString.copyFromUtf8(Long.toHexString(lease)));
    this.token = join(value);
    this.keeper =
        new LockRenewer(
            key.toStringUtf8(), Duration.ofSeconds(granted.getTTL()), this::renew, this::lose);
    keeper.start(Duration.ofNanos(System.nanoTime() - asked));
  }

  private long join(ByteString value) {
    TxnResponse answer =
        etcd.repeatable(
            TxnRequest.newBuilder()
                .addCompare(Requests.changedAt(key, 0))
                .addSuccess(Requests.put(key, value, lease))
                .addFailure(Requests.getKeyOnly(key))
                .build());
    return answer.getSucceeded()
        ? answer.getHeader().getRevision()
        : answer.getResponses(0).getResponseRange().getKvs(0).getCreateRevision();
  }

  ByteString key() {
    return key;
  }

  /** Returns the create revision of the key, which is greater than that of any earlier ticket. */
  long token() {
    return token;
  }

  boolean isKept() {
    return keeper.isAlive();
  }

  /**
   * Replaces the key's value; returns false if the ticket is lost. Each request compares the key's
   * mod revision, so that a delayed duplicate of the request cannot bring back an old value.
   */
  boolean write(ByteString value) {
    boolean written = false;
    while (!written) {
      List<KeyValue> found = etcd.range(RangeRequest.newBuilder().setKey(key).build()).getKvsList();
      if (found.isEmpty() || found.get(0).getCreateRevision() != token) {
        return false;
      }
      written =
          etcd.repeatable(
                  TxnRequest.newBuilder()
                      .addCompare(Requests.changedAt(key, found.get(0).getModRevision()))
                      .addSuccess(Requests.put(key, value, lease))
                      .build())
              .getSucceeded();
    }
    return true;
  }

  private long renew(long millis) throws StreamBrokenException, InterruptedException {
    return KeepAlive.renewAndCheckKey(etcd, lease, key, token, millis);
  }

  /** Records the loss, and runs the callbacks in this thread. */
  private void lose(String cause) {
    if (end(cause)) {
      runCallback(cause);
      LOGGER.debug("{} is lost: {}", key.toStringUtf8(), cause);
    }
  }

  /**
   * Marks the ticket as released or lost; later calls do nothing.
   *
   * @param cause the reason for the loss, or null if the ticket was released
   */
  private synchronized boolean end(String cause) {
    boolean first = !ended;
    if (first) {
      loss = cause;
      ended = true;
      keeper.stop();
    }
    return first;
  }

  private void runCallback(String cause) {
    List<Consumer<String>> notified;
    synchronized (this) {
      notified = new ArrayList<>(notices);
    }
    notified.forEach(notice -> runCallback(notice, cause));
  }

  private void runCallback(Consumer<String> notice, String cause) {
    try {
      notice.accept(cause);
    } catch (Throwable e) {
      // Catch Throwable, because Kotlin and Lombok let a callback throw checked exceptions.
      LOGGER.warn("a callback for the loss of {} failed", key.toStringUtf8(), e);
    }
  }

  void onLoss(Consumer<String> notice) {
    String cause;
    synchronized (this) {
      cause = loss;
      if (cause == null) {
        notices.add(notice);
      }
    }
    if (cause != null) {
      runCallback(notice, cause);
    }
  }

  /**
   * Gives up the ticket, and reports it to the callbacks as lost.
   *
   * @param ask whether to revoke the lease in etcd, without retrying
   * @return false if the revocation was not requested or has failed
   */
  boolean evict(String cause, boolean ask) {
    boolean done = ask;
    if (end(cause)) {
      try {
        if (ask) {
          etcd.revokeOnce(lease);
        }
      } catch (RuntimeException | Error e) {
        LOGGER.debug(
            "{} will be released when its lease expires: {}", key.toStringUtf8(), e.getMessage());
        done = false;
      }
      runCallback(cause);
    }
    return done;
  }

  /**
   * Revokes the lease, which deletes the key, so that the next ticket need not wait. Once the lease
   * is gone, a delayed duplicate of the request that created the key cannot create it again.
   */
  @Override
  public void close() {
    if (!end(null)) {
      return;
    }
    // An interrupted thread must release its lock too.
    boolean interrupted = Thread.interrupted();
    try {
      etcd.revoke(lease);
    } catch (E2dbException e) {
      LOGGER.debug(
          "{} will be released when its lease expires: {}", key.toStringUtf8(), e.getMessage());
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
