package sh.crit.e2d.snapshot.internal.property;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.data.Bytes;

/**
 * Lets minutes pass at once. etcd's own clock cannot jump, so the times that come from it are moved
 * here, and the test revokes the leases that run out.
 */
final class JumpingClock {
  private final Map<Long, Duration> aheadAtRenewal = new ConcurrentHashMap<>();
  private final AtomicLong looks = new AtomicLong();
  private volatile Duration ahead = Duration.ZERO;

  Instant now() {
    return Instant.now().plus(ahead);
  }

  void jump(long seconds) {
    ahead = ahead.plusSeconds(seconds);
  }

  void renewed(long lease) {
    aheadAtRenewal.put(lease, ahead);
  }

  /** How often the node has begun to ask for the leases. */
  long looks() {
    return looks.get();
  }

  EtcdChanges around(EtcdChanges real) {
    return new Shifted(real);
  }

  private final class Shifted implements EtcdChanges {
    private final EtcdChanges real;

    Shifted(EtcdChanges real) {
      this.real = real;
    }

    @Override
    public Feed watch(String endpoint, long from, Duration deadline) throws E2dException {
      Feed feed = real.watch(endpoint, from, deadline);
      return new Feed() {
        @Override
        public Optional<Revision> next(Duration wait) throws E2dException {
          return feed.next(wait)
              .map(r -> new Revision(r.number(), r.observed().plus(ahead), r.changes()));
        }

        @Override
        public void close() {
          feed.close();
        }
      };
    }

    @Override
    public Optional<List<LiveLease>> leases(String endpoint, int most, Duration deadline)
        throws E2dException {
      looks.incrementAndGet();
      return real.leases(endpoint, most, deadline)
          .map(all -> all.stream().map(this::moved).toList());
    }

    private LiveLease moved(LiveLease lease) {
      return new LiveLease(
          lease.id(),
          lease.ttlSeconds(),
          lease.deadline().plus(aheadAtRenewal.getOrDefault(lease.id(), ahead)));
    }

    @Override
    public long leaseKeys(String endpoint, long lease, Duration deadline) throws E2dException {
      return real.leaseKeys(endpoint, lease, deadline);
    }

    @Override
    public long leasedKeys(String endpoint, long lease, Consumer<Bytes> keys, Duration deadline)
        throws E2dException {
      return real.leasedKeys(endpoint, lease, keys, deadline);
    }

    @Override
    public OptionalLong grantedTtl(String endpoint, long lease, Duration deadline)
        throws E2dException {
      return real.grantedTtl(endpoint, lease, deadline);
    }

    @Override
    public Replay replay(String endpoint, Duration deadline) throws E2dException {
      return real.replay(endpoint, deadline);
    }
  }
}
