package sh.crit.e2d.snapshot.internal.lease;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.lease.LeaseRecord.Moment;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.spi.etcd.EtcdChanges;
import sh.crit.e2d.spi.etcd.EtcdChanges.LiveLease;
import sh.crit.e2d.spi.etcd.EtcdCluster.MemberStatus;

/**
 * Stores what becomes of the leases. The leader's node does this, in regular turns, and uploads
 * only news. Safe for several threads.
 */
public final class LeaseRecorder {
  /**
   * While keys are written, a record is uploaded at least this often, to show that it is current.
   */
  static final Duration CONFIRMED = Duration.ofMinutes(1);

  private static final Logger LOG = LoggerFactory.getLogger(LeaseRecorder.class);
  private static final Duration DEADLINE = Duration.ofSeconds(10);

  /** Listing so many leases is work for etcd. */
  private static final Duration WHILE_TOO_MANY = Duration.ofMinutes(10);

  private final Catalog.Opening store;
  private final LeaseStore records;
  private final EtcdChanges etcd;
  private final OwnMember member;
  private final InstantSource clock;
  private Optional<Term> term = Optional.empty();
  private Optional<LeaseRecord> stored = Optional.empty();
  private volatile boolean wanted;

  private record Term(long clusterId, long number, LeaseTracker tracker) {}

  public LeaseRecorder(
      Catalog.Opening store,
      LeaseStore records,
      EtcdChanges etcd,
      OwnMember member,
      InstantSource clock) {
    this.store = store;
    this.records = records;
    this.etcd = etcd;
    this.member = member;
    this.clock = clock;
  }

  /** Makes the next turn upload a record even without news, so that it is later than a backup. */
  public void want() {
    wanted = true;
  }

  /** Looks at the leases, and returns the pause before the next turn. */
  public synchronized Duration turn() throws E2dException {
    boolean forced = wanted;
    Optional<List<LiveLease>> living =
        etcd.leases(member.endpoint(), LeaseRecord.MOST_LEASES, DEADLINE);
    if (living.isEmpty()) {
      LOG.warn(
          "etcd has more than {} leases, so their renewals are not recorded, and a restore ages them from the last write",
          LeaseRecord.MOST_LEASES);
      return WHILE_TOO_MANY;
    }
    MemberStatus status = member.status();
    LeaseRecord record =
        tracker(status).look(living.get(), new Moment(status.revision(), clock.millis()));
    if (forced || isNews(record)) {
      try (Catalog catalog = store.open()) {
        records.write(catalog.store(), record);
      }
      stored = Optional.of(record);
      wanted &= !forced;
    }
    return record.period();
  }

  /** Another node may have written records since this one last led. */
  private LeaseTracker tracker(MemberStatus status) throws E2dException {
    if (term.filter(t -> t.clusterId() == status.clusterId() && t.number() == status.term())
        .isEmpty()) {
      try (Catalog catalog = store.open()) {
        stored = records.read(catalog.store(), status.clusterId());
      }
      LeaseTracker tracker = new LeaseTracker(status.clusterId(), stored);
      term = Optional.of(new Term(status.clusterId(), status.term(), tracker));
    }
    return term.orElseThrow().tracker();
  }

  private boolean isNews(LeaseRecord record) {
    if (stored.isEmpty()) {
      return !record.leases().isEmpty();
    }
    Moment before = stored.get().last();
    boolean unconfirmed =
        !record.leases().isEmpty()
            && record.last().revision() != before.revision()
            && Math.abs(record.last().millis() - before.millis()) >= CONFIRMED.toMillis();
    return unconfirmed || !record.leases().equals(stored.get().leases());
  }
}
