package sh.crit.e2d.snapshot.internal.lease;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.LiveLease;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.lease.LeaseRecord.Moment;
import sh.crit.e2d.snapshot.internal.member.OwnMember;

/**
 * Polls etcd's leases, and uploads a record of them to the backup store when something has changed.
 * Runs on the leader's node. Thread-safe.
 *
 * <p>It polls every second if there are at most 50 short or renewed leases, and otherwise every 10
 * seconds. After a restore, a lock that changed hands after the last poll can return to its
 * previous holder. etcd's own locks and elections are recognised if etcd chose the ID of their
 * lease and a poll saw them.
 *
 * <p>The record is stored next to the incremental backups. A restored lease gets its full TTL
 * rather than its remaining time, because without etcd's lease checkpoints each renewal would keep
 * the shortened TTL.
 */
public final class LeaseRecorder {
  /** While clients write, a record is uploaded at least this often, to show that it is current. */
  static final Duration CONFIRMED = Duration.ofMinutes(1);

  private static final Logger LOG = LoggerFactory.getLogger(LeaseRecorder.class);
  private static final Duration DEADLINE = Duration.ofSeconds(10);

  /**
   * The pause between polls while etcd's revision is behind the backups. It is long because listing
   * many leases is costly for etcd.
   */
  private static final Duration WHILE_BEHIND = Duration.ofSeconds(10);

  private static final Duration WHILE_TOO_MANY = Duration.ofMinutes(10);

  /**
   * How often the keys of possible lock leases are checked between two full polls. This happens
   * only while clients write, and only if there are at most {@code MAX_POLLED} such leases.
   */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private static final int MAX_POLLED = 50;

  private final Catalog.Opening store;
  private final LeaseStore records;
  private final EtcdChanges etcd;
  private final OwnMember member;
  private final InstantSource clock;
  private Optional<Term> term = Optional.empty();
  private Optional<LeaseRecord> stored = Optional.empty();
  private volatile boolean wanted;
  private long pollsLeft;

  /** The leases whose keys were read at {@link #keysRevision}. */
  private List<Long> keysOf = List.of();

  private long keysRevision;

  private long unrenewedRevision;

  /**
   * Whether the last upload was requested for a backup. A backup may hold a lock that no poll has
   * seen, so another record must be uploaded at a revision after the backup.
   */
  private boolean followsBackup;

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

  /**
   * Makes the next call of {@code turn} upload a record even if nothing has changed, so that the
   * record is newer than a backup.
   */
  public void want() {
    wanted = true;
  }

  /** Polls the leases or only their keys, and returns how long to wait before the next call. */
  public synchronized Duration turn() throws E2dException {
    if (pollsLeft-- <= 0 || wanted) {
      pollsLeft = 0;
      return poll();
    }
    MemberStatus status = member.status();
    if (status.revision() != keysRevision && stored.isPresent() && isOfTerm(status)) {
      LeaseRecord record = withKeys(stored.get(), status);
      if (!record.leases().equals(stored.get().leases())) {
        upload(record);
      }
    }
    return POLL_INTERVAL;
  }

  private Duration poll() throws E2dException {
    boolean forced = wanted;
    Optional<List<LiveLease>> living =
        etcd.leases(member.endpoint(), LeaseRecord.MAX_LEASES, DEADLINE);
    if (living.isEmpty()) {
      LOG.warn(
          "etcd has more than {} leases, so their renewals are not recorded, and a restore counts their TTLs from the last write",
          LeaseRecord.MAX_LEASES);
      return WHILE_TOO_MANY;
    }
    MemberStatus status = member.status();
    LeaseTracker tracker = tracker(status);
    if (hasGoneBack(status)) {
      return WHILE_BEHIND;
    }
    LeaseRecord seen =
        tracker.recordPoll(living.get(), new Moment(status.revision(), clock.millis()));
    if (status.revision() != unrenewedRevision) {
      seen = withUnrenewedKeys(seen);
      unrenewedRevision = status.revision();
    }
    LeaseRecord record = withKeys(seen, status);
    if (forced || isNews(record)) {
      upload(record);
      wanted &= !forced;
      followsBackup = forced;
    }
    boolean polls = !keysOf.isEmpty() && keysOf.size() <= MAX_POLLED;
    pollsLeft = polls ? record.period().dividedBy(POLL_INTERVAL) - 1 : 0;
    return polls ? POLL_INTERVAL : record.period();
  }

  /**
   * Whether etcd has older data than the store. A wiped etcd may have the same cluster ID as
   * before, and its missing leases must not be recorded as ended.
   */
  private boolean hasGoneBack(MemberStatus status) throws E2dException {
    Optional<Moment> later =
        stored.map(LeaseRecord::last).filter(last -> last.revision() > status.revision());
    if (later.isEmpty()) {
      return false;
    }
    try (Catalog catalog = store.open()) {
      return catalog
          .listing()
          .lastOwnedBy(status.clusterId())
          .filter(e ->
              e.origin().revision() > status.revision()
                  || e.time().toEpochMilli() < later.get().millis())
          .isPresent();
    }
  }

  /**
   * Adds to the record the key fingerprints of the long leases that have not been renewed yet. If
   * such a lease holds an etcd lock, it is treated as a client session instead.
   */
  private LeaseRecord withUnrenewedKeys(LeaseRecord record) throws E2dException {
    LeaseTracker tracker = term.orElseThrow().tracker();
    Map<Long, Long> keys = new HashMap<>();
    Map<Long, Long> sessions = new HashMap<>();
    for (long lease : tracker.unrenewed()) {
      AtomicBoolean locks = new AtomicBoolean();
      Consumer<Bytes> each = key -> locks.compareAndSet(false, isLock(key.toArray(), lease));
      long print = etcd.leasedKeys(member.endpoint(), lease, each, DEADLINE);
      (locks.get() ? sessions : keys).put(lease, print);
    }
    return tracker.withKeys(
        tracker.withUnrenewedKeys(record, keys, record.last()), sessions, record.last());
  }

  /**
   * Whether a key is one of etcd's own locks or elections, whose names end with the lease ID. Lease
   * IDs that fit in 32 bits are ignored, because a client chose them, and an ordinary key that ends
   * with a number may match by chance.
   */
  private static boolean isLock(byte[] key, long lease) {
    return lease >>> Integer.SIZE != 0
        && new String(key, StandardCharsets.ISO_8859_1).endsWith("/" + Long.toHexString(lease));
  }

  /**
   * Adds to the record the key fingerprints of the leases that may hold locks. A lease's keys are
   * read again only if the revision has changed.
   */
  private LeaseRecord withKeys(LeaseRecord record, MemberStatus before) throws E2dException {
    LeaseTracker tracker = term.orElseThrow().tracker();
    List<Long> locks = tracker.locks(clock.millis());
    Set<Long> current = before.revision() == keysRevision ? Set.copyOf(keysOf) : Set.of();
    Map<Long, Long> keys = new HashMap<>();
    for (long lease : locks) {
      if (!current.contains(lease)) {
        keys.put(lease, etcd.leaseKeys(member.endpoint(), lease, DEADLINE));
      }
    }
    long revision = keys.isEmpty() ? before.revision() : member.status().revision();
    keysOf = locks;
    keysRevision = before.revision();
    return tracker.withKeys(record, keys, new Moment(revision, clock.millis()));
  }

  private void upload(LeaseRecord record) throws E2dException {
    try (Catalog catalog = store.open()) {
      records.write(catalog.store(), record);
    }
    stored = Optional.of(record);
  }

  private boolean isOfTerm(MemberStatus status) {
    return term.filter(t -> t.clusterId() == status.clusterId() && t.number() == status.term())
        .isPresent();
  }

  /**
   * Returns the tracker for the current Raft term. In a new term the stored record is read again,
   * because another node may have written it since this node was last the leader.
   */
  private LeaseTracker tracker(MemberStatus status) throws E2dException {
    if (!isOfTerm(status)) {
      keysOf = List.of();
      unrenewedRevision = 0;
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
            && (followsBackup
                || Math.abs(record.last().millis() - before.millis()) >= CONFIRMED.toMillis());
    return unconfirmed || !record.leases().equals(stored.get().leases());
  }
}
