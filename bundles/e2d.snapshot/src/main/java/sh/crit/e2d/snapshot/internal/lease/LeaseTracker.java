package sh.crit.e2d.snapshot.internal.lease;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.LiveLease;
import sh.crit.e2d.internal.etcd.restore.KnownLeases;
import sh.crit.e2d.snapshot.internal.lease.LeaseRecord.Lease;
import sh.crit.e2d.snapshot.internal.lease.LeaseRecord.Moment;

/**
 * Builds lease records from the polls of etcd's leases during one Raft term. Not thread-safe.
 *
 * <p>A record misses the renewals between the last poll and the loss of the cluster. If a client is
 * due to renew its lease by the next poll, the record therefore assumes that it does. A restored
 * lock that lasts a few seconds too long does less harm than one that its holder loses.
 */
final class LeaseTracker {
  /**
   * The tolerance for lease deadlines, because etcd reports whole seconds and responds with a
   * delay.
   */
  static final long TOLERANCE_MILLIS = 2000;

  private static final Duration MIN_PERIOD = Duration.ofSeconds(10);

  /**
   * The poll period per lease. A lease takes one or two requests, so this limits the load to 100
   * requests a second.
   */
  private static final Duration PERIOD_PER_LEASE = Duration.ofMillis(20);

  /** A lease with at most this TTL is assumed to hold a lock, even before a renewal is seen. */
  private static final long LOCK_SECONDS = 60;

  private final long clusterId;
  private final List<Moment> moments = new ArrayList<>();
  private Map<Long, Tracked> tracked = new HashMap<>();

  /**
   * A lease with the deadline that etcd has reported.
   *
   * @param pace the time between the lease's last two observed renewals; 0 if there were none, and
   *     {@link #PREVIOUS} for a lease from the record of an earlier term
   * @param seen the latest time at which the lease may have been alive
   */
  private record Tracked(Lease lease, long pace, long seen) {
    /**
     * The {@code pace} of a lease from an earlier term. A leader election extends all leases, so a
     * later deadline does not show that a client has renewed the lease.
     */
    static final long PREVIOUS = -1;

    /** Whether the lease is a session: a client keeps it alive, or has taken a lock with it. */
    boolean isSession() {
      return pace > 0
          || (lease.keys() != KnownLeases.ANY_KEYS && lease.ttlSeconds() > LOCK_SECONDS);
    }
  }

  /**
   * @param before the cluster's last stored lease record, if any
   */
  LeaseTracker(long clusterId, Optional<LeaseRecord> before) {
    this.clusterId = clusterId;
    before.ifPresent(record -> {
      moments.addAll(record.moments());
      for (Lease lease : record.leases()) {
        tracked.put(lease.id(), new Tracked(lease, Tracked.PREVIOUS, record.last().millis()));
      }
    });
  }

  /**
   * Returns by how much a poll period exceeds the minimum. A lease is assumed to have been renewed
   * during that extra time.
   */
  static long excessMillis(Duration period) {
    return Math.max(0, period.minus(MIN_PERIOD).toMillis());
  }

  /**
   * Processes one poll of the leases, and returns the resulting record.
   *
   * @param now the revision and time, read after the leases
   */
  LeaseRecord recordPoll(List<LiveLease> living, Moment now) {
    Map<Long, Tracked> next = new HashMap<>();
    living.forEach(lease -> next.put(lease.id(), alive(lease, tracked.remove(lease.id()), now)));
    tracked.values().stream()
        .map(gone -> gone.lease().hasEnded() ? gone : ended(gone, now))
        // Forget an ended lease once its TTL has passed. By then, any backed-up state that contains
        // the lease is so old that a restore expires the lease anyway.
        .filter(gone -> gone.seen() + gone.lease().ttlMillis() > now.millis())
        .sorted(Comparator.comparingLong(gone -> -gone.seen()))
        .limit(Math.min(LeaseRecord.MAX_LEASES - living.size(), 1000 + living.size()))
        .forEach(gone -> next.put(gone.lease().id(), gone));
    tracked = next;
    note(now);
    Duration paced = PERIOD_PER_LEASE.multipliedBy(living.size());
    Duration period = paced.compareTo(MIN_PERIOD) > 0 ? paced : MIN_PERIOD;
    List<Lease> leases =
        next.values().stream()
            .map(lease -> expected(lease, now.millis(), period))
            .sorted(Comparator.comparingLong(Lease::id))
            .toList();
    return new LeaseRecord(clusterId, moments, period, leases);
  }

  /**
   * Returns the IDs of the live leases that may hold locks. Their keys must be recorded, because
   * their clients may keep them alive indefinitely.
   */
  List<Long> locks(long now) {
    return tracked.values().stream()
        .filter(each -> !each.lease().hasEnded())
        .filter(each -> each.isSession() || isFreshAndShort(each.lease(), now))
        .map(each -> each.lease().id())
        .toList();
  }

  /** Returns the IDs of the live leases with a long TTL that no client is known to renew yet. */
  List<Long> unrenewed() {
    return tracked.values().stream()
        .filter(each -> !each.isSession())
        .map(Tracked::lease)
        .filter(lease -> !lease.hasEnded() && lease.ttlSeconds() > LOCK_SECONDS)
        .map(Lease::id)
        .toList();
  }

  private static boolean isFreshAndShort(Lease lease, long now) {
    return lease.ttlSeconds() <= LOCK_SECONDS && lease.deadline() - now > lease.ttlMillis() / 2;
  }

  /**
   * Returns a copy of the record with the given key fingerprints, which are indexed by lease ID.
   *
   * @param now the revision and time, read after the keys
   */
  LeaseRecord withKeys(LeaseRecord record, Map<Long, Long> keys, Moment now) {
    return with(record, keys, Lease::withKeys, now);
  }

  /** Like {@link #withKeys}, but for the leases that are still {@link #unrenewed}. */
  LeaseRecord withUnrenewedKeys(LeaseRecord record, Map<Long, Long> keys, Moment now) {
    return with(record, keys, Lease::withUnrenewedKeys, now);
  }

  private LeaseRecord with(
      LeaseRecord record, Map<Long, Long> keys, BiFunction<Lease, Long, Lease> set, Moment now) {
    keys.forEach((id, print) ->
        tracked.computeIfPresent(
            id, (same, was) -> new Tracked(set.apply(was.lease(), print), was.pace(), was.seen())));
    note(now);
    List<Lease> leases =
        record.leases().stream()
            .map(each -> keys.containsKey(each.id()) ? set.apply(each, keys.get(each.id())) : each)
            .toList();
    return new LeaseRecord(clusterId, moments, record.period(), leases);
  }

  private void note(Moment now) {
    moments.removeIf(earlier -> earlier.revision() >= now.revision());
    moments.add(now);
    moments.subList(0, Math.max(0, moments.size() - LeaseRecord.MAX_MOMENTS)).clear();
  }

  /**
   * Updates a live lease. If it was not renewed, its old deadline is kept, so that the record does
   * not change.
   */
  private static Tracked alive(LiveLease live, Tracked before, Moment now) {
    long deadline = live.deadline().toEpochMilli();
    if (before == null
        || before.lease().hasEnded()
        || before.lease().ttlSeconds() != live.ttlSeconds()) {
      return new Tracked(
          new Lease(
              live.id(),
              live.ttlSeconds(),
              deadline,
              now.revision(),
              0,
              KnownLeases.ANY_KEYS,
              KnownLeases.ANY_KEYS),
          0,
          now.millis());
    }
    long gained = deadline - before.lease().deadline();
    if (before.pace() != Tracked.PREVIOUS && Math.abs(gained) <= TOLERANCE_MILLIS) {
      return new Tracked(before.lease(), before.pace(), now.millis());
    }
    long pace = before.pace() == Tracked.PREVIOUS ? 0 : Math.max(0, gained);
    return new Tracked(withDeadline(before.lease(), deadline), pace, now.millis());
  }

  private static Tracked ended(Tracked gone, Moment now) {
    Lease was = gone.lease();
    return new Tracked(
        new Lease(
            was.id(),
            was.ttlSeconds(),
            was.deadline(),
            was.since(),
            now.revision(),
            gone.isSession() ? 0 : KnownLeases.ANY_KEYS,
            KnownLeases.ANY_KEYS),
        0,
        now.millis());
  }

  private static Lease expected(Tracked each, long now, Duration period) {
    Lease lease = each.lease();
    if (lease.hasEnded()) {
      return lease;
    }
    long renewal = lease.deadline() - lease.ttlMillis() + each.pace();
    // Allow two poll periods, because the time between renewals is known only to about one period.
    boolean due =
        each.pace() > 0
            && renewal >= now - TOLERANCE_MILLIS
            && renewal <= now + 2 * period.toMillis();
    return withDeadline(
        lease,
        due
            ? now + period.toMillis() + lease.ttlMillis()
            : lease.deadline() + excessMillis(period));
  }

  private static Lease withDeadline(Lease lease, long deadline) {
    return new Lease(
        lease.id(),
        lease.ttlSeconds(),
        deadline,
        lease.since(),
        lease.until(),
        lease.keys(),
        lease.unrenewedKeys());
  }
}
