package sh.crit.e2d.etcd.client.internal.changes;

import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.Delayed;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.concurrent.DaemonThreads;

/**
 * Keeps leases alive: each is renewed after a third of its time to live. If there is a backlog, the
 * leases that expire first are renewed first.
 *
 * <p>There may be very many leases, so several keep-alive streams share the work; jetcd's client
 * would use only one. A single stream is slow, because etcd handles its renewals sequentially and
 * confirms its leadership for each. Each stream has one renewal in flight at a time, because queued
 * renewals take memory and delay urgent ones.
 */
final class LeaseKeeper implements AutoCloseable {
  static final int CALLS = 64;

  private static final Logger LOGGER = LoggerFactory.getLogger(LeaseKeeper.class);
  private static final long PERIOD_MILLIS = 100;

  /** After a failed renewal, the retry is scheduled as if the lease had this much time left. */
  private static final long RETRY_SECONDS = 1;

  private final Set<Long> leases = ConcurrentHashMap.newKeySet();
  private final DelayQueue<Renewal> renewals = new DelayQueue<>();

  /** The renewals that are due, earliest expiry first. Only the keeper's thread uses this. */
  private final PriorityQueue<Renewal> due =
      new PriorityQueue<>(Comparator.comparingLong(Renewal::end));

  private final List<Call> calls;
  private final Runnable hangUp;
  private final LongSupplier nanos;
  private final ScheduledThreadPoolExecutor thread;
  private volatile boolean failed;

  /**
   * Creates a keeper without any leases.
   *
   * @param hangUp closes the channel, which ends its calls
   * @param nanos a monotonic clock
   */
  LeaseKeeper(Channel channel, Runnable hangUp, LongSupplier nanos) {
    this.hangUp = hangUp;
    this.nanos = nanos;
    thread =
        new ScheduledThreadPoolExecutor(
            1,
            DaemonThreads.named("e2d-lease-keeper"),
            // Discard rejected tasks, because responses may still arrive after close().
            new ThreadPoolExecutor.DiscardPolicy());
    calls = Stream.generate(() -> new Call(channel)).limit(CALLS).toList();
    Future<?> _ = thread.scheduleAtFixedRate(this::keep, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  boolean has(long lease) {
    return leases.contains(lease);
  }

  /** Whether all leases that this keeper renews are in the given list. */
  boolean hasOnly(List<Long> existing) {
    return existing.stream().filter(leases::contains).count() == leases.size();
  }

  /**
   * Whether a keep-alive stream has ended or a renewal could not be sent. Streams are reopened
   * automatically, but the channel may have become unusable.
   */
  boolean hasFailed() {
    return failed;
  }

  /** Adds a lease whose remaining time is unknown. It is renewed as soon as possible. */
  void add(long lease) {
    add(lease, 0);
  }

  /** Adds a lease that was just granted. It is first renewed after a third of its TTL. */
  void add(long lease, long ttlSeconds) {
    leases.add(lease);
    renewals.add(Renewal.of(lease, ttlSeconds, nanos));
  }

  /** Stops renewing a lease; must be called before the lease is revoked. */
  void remove(long lease) {
    leases.remove(lease);
  }

  /** Sends the renewals that are due. Runs only on the keeper's thread. */
  private void keep() {
    try {
      renewals.drainTo(due);
      for (Call call : calls) {
        while (call.free && !due.isEmpty()) {
          long lease = due.remove().lease();
          if (has(lease)) {
            call.renew(lease);
          }
        }
      }
    } catch (RuntimeException | Error e) {
      // An uncaught exception would stop the periodic task. Record the failure, because a renewal
      // may have been lost.
      failed = true;
      LOGGER.debug("leases cannot be kept alive", e);
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
    try {
      if (thread.awaitTermination(1, TimeUnit.SECONDS)) {
        calls.forEach(Call::end);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      hangUp.run();
    }
  }

  /**
   * A scheduled renewal of a lease. The times are nanoseconds on the keeper's clock.
   *
   * @param at when the renewal becomes due
   * @param end when the lease expires
   */
  private record Renewal(long lease, long at, long end, LongSupplier nanos) implements Delayed {
    static Renewal of(long lease, long ttlSeconds, LongSupplier nanos) {
      long now = nanos.getAsLong();
      long ttl = TimeUnit.SECONDS.toNanos(ttlSeconds);
      return new Renewal(lease, now + ttl / 3, now + ttl, nanos);
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(at - nanos.getAsLong(), TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
      return Long.signum(at - ((Renewal) other).at);
    }
  }

  private final class Call implements StreamObserver<LeaseKeepAliveResponse> {
    private final Channel channel;
    private StreamObserver<LeaseKeepAliveRequest> requests;
    private volatile boolean free = true;
    private volatile boolean ended;
    private volatile long renewing;

    Call(Channel channel) {
      this.channel = channel;
      requests = LeaseGrpc.newStub(channel).leaseKeepAlive(this);
    }

    void renew(long lease) {
      free = false;
      renewing = lease;
      if (ended) {
        ended = false;
        requests = LeaseGrpc.newStub(channel).leaseKeepAlive(this);
      }
      requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    }

    @Override
    public void onNext(LeaseKeepAliveResponse answer) {
      if (answer.getTTL() > 0) {
        renewals.add(Renewal.of(answer.getID(), answer.getTTL(), nanos));
      } else if (has(answer.getID())) {
        LOGGER.debug("lease {} has expired although it was kept alive", answer.getID());
      }
      free = true;
      thread.execute(LeaseKeeper.this::keep);
    }

    @Override
    public void onError(Throwable failure) {
      LOGGER.debug("a call that keeps leases alive has failed", failure);
      onCompleted();
    }

    /**
     * Handles the end of the stream by scheduling a retry of the pending renewal. etcd closes the
     * stream if one request takes five seconds.
     */
    @Override
    public void onCompleted() {
      failed = true;
      if (!free) {
        renewals.add(Renewal.of(renewing, RETRY_SECONDS, nanos));
      }
      ended = true;
      free = true;
    }

    void end() {
      try {
        requests.onCompleted();
      } catch (IllegalStateException e) {
        LOGGER.debug("the call has already ended", e);
      }
    }
  }
}
