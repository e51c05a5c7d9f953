package sh.crit.e2d.snapshot.internal.lease;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.restore.KnownLeases;
import sh.crit.e2d.internal.etcd.restore.KnownLeases.Fate;
import sh.crit.e2d.internal.etcd.restore.LastSessions;
import sh.crit.e2d.internal.snapshot.Backups.Basis;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.incremental.replay.Point;
import sh.crit.e2d.snapshot.internal.lease.LeaseRecord.Lease;
import sh.crit.e2d.snapshot.internal.lease.LeaseRecord.Moment;
import sh.crit.e2d.spi.storage.Store;

/**
 * Decides which leases survive a restore, based on the lease record that was saved for the
 * backed-up cluster. Times are milliseconds since 1970.
 *
 * <p>A lock must not return to a previous holder. So if a lease gained or lost keys in the writes
 * that the restore loses, it does not keep the keys that it has in the restored state.
 *
 * <p>The keys of a long lease that has not been renewed yet may be either locks or data. If they
 * have changed, the restored keys move to a new lease that no client knows, and expire with it. If
 * they kept the old lease ID, a previous lock holder could renew that lease. In a deliberate
 * rollback, renewals after the restored state are ignored.
 *
 * @param revision the revision of the restored state
 * @param asOf the time of that state's last write, or of its backup
 * @param now the time of the restore
 * @param rewinds whether this is a deliberate rollback, which discards later states
 */
public record LeaseFates(long revision, long asOf, long now, boolean rewinds) {
  /** See {@link sh.crit.e2d.internal.snapshot.Backups#basis}. */
  public static Basis basis(
      LeaseStore records, Store store, Listing listing, Point state, Instant now, boolean rewinds)
      throws E2dException {
    Entry backup = state.chain().base();
    Optional<Instant> asOf = state.chain().time(state.revision());
    Optional<LeaseRecord> record =
        backup.asOf().isEmpty()
            ? Optional.empty()
            : records.read(store, backup.origin().clusterId());
    if (record.isEmpty()) {
      return new Basis(state.revision(), asOf, KnownLeases.NONE, 0);
    }
    long current = listing.best().orElse(backup).origin().clusterId();
    Optional<LeaseRecord> successor =
        current == backup.origin().clusterId() ? Optional.empty() : records.read(store, current);
    return new LeaseFates(
            state.revision(), asOf.orElseThrow().toEpochMilli(), now.toEpochMilli(), rewinds)
        .of(record.get(), successor, backup.asOf().get().toEpochMilli());
  }

  /** See {@link sh.crit.e2d.internal.snapshot.Backups#lastSessions}. */
  public static LastSessions lastSessions(LeaseStore records, Store store, long clusterId)
      throws E2dException {
    return records.read(store, clusterId).map(LeaseFates::lastSessions).orElse(LastSessions.NONE);
  }

  private static LastSessions lastSessions(LeaseRecord record) {
    return new LastSessions(
        record.last().revision(),
        record.leases().stream()
            .map(lease -> known(lease, lease.hasEnded() ? Fate.REVOKED : Fate.ALIVE, lease))
            .filter(KnownLeases.Lease::hasFingerprint)
            .toList());
  }

  private static KnownLeases.Lease known(Lease lease, Fate fate, Lease keys) {
    return new KnownLeases.Lease(
        lease.id(), lease.ttlSeconds(), fate, keys.keys(), keys.unrenewedKeys());
  }

  /**
   * Merges two entries for the same lease. Returns the later entry if its keys are known, and
   * otherwise the earlier one. A lease that was a client session remains one in a restored cluster.
   */
  private static Lease latestKeys(Lease earlier, Lease later) {
    if (later.unrenewedKeys() == KnownLeases.ANY_KEYS) {
      return later.keys() == KnownLeases.ANY_KEYS ? earlier : later;
    }
    return earlier.keys() == KnownLeases.ANY_KEYS ? later : later.withKeys(later.unrenewedKeys());
  }

  /**
   * Determines what happens to each lease in the restore.
   *
   * @param successor the lease record of a cluster that has since been restored from this one, and
   *     in which the clients' sessions continued
   */
  Basis of(LeaseRecord record, Optional<LeaseRecord> successor, long backupMillis) {
    Moment last = record.last();
    long slack = revision < last.revision() ? 0 : LeaseTracker.excessMillis(record.period());
    long latest = latestRenewal(record);
    Map<Long, Lease> keys = new HashMap<>();
    Stream.concat(Stream.of(record), successor.stream())
        .filter(later -> revision < later.last().revision())
        .flatMap(later -> later.leases().stream())
        .forEach(lease -> keys.merge(lease.id(), lease, LeaseFates::latestKeys));
    List<KnownLeases.Lease> known =
        record.leases().stream()
            .filter(lease -> appliesToState(record, lease))
            .map(lease ->
                known(
                    lease,
                    fate(lease, latest),
                    keys.getOrDefault(lease.id(), lease.withKeys(KnownLeases.ANY_KEYS))))
            .toList();
    return new Basis(
        revision,
        Optional.of(Instant.ofEpochMilli(asOf + slack)),
        new KnownLeases(known, last.millis() >= backupMillis, false),
        last.millis());
  }

  /**
   * Whether a lease's entry in the record is valid for the restored state. It is not if the lease
   * ended before that state, because the ID was then reused. Nor is it if the deadline had passed
   * by then, because a renewal was then missed. If recording had stopped, any renewal may have been
   * missed, so the deadline is compared with the time of the restore.
   */
  private boolean appliesToState(LeaseRecord record, Lease lease) {
    long current =
        record.last().millis()
            + LeaseRecorder.CONFIRMED.toMillis()
            + 3 * record.period().toMillis();
    boolean outdated = revision > record.last().revision() && asOf > current;
    return (!lease.hasEnded() || revision < lease.until())
        && lease.deadline() >= (outdated ? now : asOf - LeaseTracker.TOLERANCE_MILLIS);
  }

  /**
   * Returns the latest time at which a renewal is honored. In a deliberate rollback, renewals after
   * the restored state are ignored. Otherwise a client that has since released a lock would get it
   * back, and keep it for as long as its lease lives.
   */
  private long latestRenewal(LeaseRecord record) {
    if (!rewinds || revision >= record.last().revision()) {
      return now;
    }
    return record.moments().stream()
        .filter(moment -> moment.revision() <= revision)
        .mapToLong(moment -> moment.millis() + record.period().toMillis())
        .reduce(asOf, Math::max);
  }

  /**
   * Decides what the restore does with a lease. A lease that was granted after the restored state
   * is not restored, so that its client notices the loss.
   */
  private Fate fate(Lease lease, long latestRenewal) {
    if (Math.min(lease.deadline(), latestRenewal + lease.ttlMillis()) <= now) {
      return Fate.EXPIRED;
    }
    if (lease.hasEnded()) {
      return Fate.REVOKED;
    }
    return lease.since() > revision ? Fate.YOUNG : Fate.ALIVE;
  }
}
