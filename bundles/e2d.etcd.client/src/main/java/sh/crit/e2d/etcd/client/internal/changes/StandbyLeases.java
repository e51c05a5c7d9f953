package sh.crit.e2d.etcd.client.internal.changes;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.grpc.Status;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.client.internal.ChannelPool;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.etcd.client.EtcdLock;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.internal.etcd.restore.KnownLeases;
import sh.crit.e2d.internal.etcd.restore.LastSessions;

/**
 * Manages the leases of a standby cluster. The primary's changes reveal a lease only through its
 * keys. So the standby grants a lease when the first key with that lease arrives, keeps the lease
 * alive, and revokes it when it has no keys left. Not thread-safe.
 */
public final class StandbyLeases implements EtcdStandby.Leases {

  private static final Logger LOGGER = LoggerFactory.getLogger(StandbyLeases.class);
  private static final Duration DEADLINE = Duration.ofSeconds(10);

  /**
   * The minimum TTL on the standby. With a shorter TTL, a lease might expire before a busy node has
   * begun to renew it.
   */
  private static final long MIN_SECONDS = 10;

  /**
   * The minimum TTL grows with the standby's size, but not beyond this limit. An unplanned failover
   * revokes all leases with a TTL up to this value, so a short lease that was extended further
   * would survive it.
   */
  private static final long MAX_MIN_TTL_SECONDS = 60;

  /**
   * The minimum TTL grows by one second for every {@code LEASES_PER_SECOND} leases and every {@code
   * BYTES_PER_SECOND} bytes of database, because both keep etcd busy.
   */
  private static final long LEASES_PER_SECOND = 500;

  private static final long BYTES_PER_SECOND = 128L << 20;
  private static final long MEASURE_NANOS = Duration.ofSeconds(10).toNanos();

  /** The TTL to use for a lease that expired on the primary before its TTL could be read. */
  private static final long UNKNOWN_SECONDS = 60;

  private static final long REVIEW_NANOS = Duration.ofMinutes(5).toNanos();
  private static final long DROP_NANOS = Duration.ofMillis(50).toNanos();
  private static final int MAX_GRANTED = 20_000;

  private final String url;
  private final ChannelPool channels;
  private final Set<Long> granted = new HashSet<>();
  private final Set<Long> possiblyUnused = new LinkedHashSet<>();
  private Set<Long> kept = Set.of();
  private Optional<LeaseKeeper> keeper = Optional.empty();
  private long reviewed = System.nanoTime();
  private long measured = reviewed - MEASURE_NANOS;
  private long minTtlSeconds = MIN_SECONDS;

  public StandbyLeases(String url, ChannelPool channels) {
    this.url = url;
    this.channels = channels;
  }

  private UnaryCalls calls() {
    return new UnaryCalls("etcd.lease", url, channels, DEADLINE);
  }

  @Override
  public void keep() throws E2dException {
    if (keeper.filter(LeaseKeeper::hasFailed).isPresent()) {
      close();
    }
    UnaryCalls calls = calls();
    Set<Long> now = ofPrimary(calls);
    if (keeper.isEmpty() && !now.isEmpty()) {
      keeper = Optional.of(calls.keeper());
    }
    if (keeper.isPresent()) {
      kept.stream().filter(lease -> !now.contains(lease)).forEach(keeper.get()::remove);
      now.stream().filter(lease -> !kept.contains(lease)).forEach(keeper.get()::add);
    }
    kept = now;
  }

  /**
   * Returns the leases that were mirrored from the primary: all except the lease of e2d's lock in
   * this cluster, which must expire if the lock's holder fails.
   */
  private static Set<Long> ofPrimary(UnaryCalls calls) throws E2dException {
    Set<Long> leases = new HashSet<>(calls.leases().list());
    if (!leases.isEmpty()) {
      ByteString lock = ByteString.copyFromUtf8(EtcdLock.KEY);
      for (KeyValue key : calls.get(lock, GetOption.builder().withSerializable(true)).getKvs()) {
        leases.remove(key.getLease());
      }
    }
    return leases;
  }

  /** Grants the leases that the puts of a revision need. */
  void grant(UnaryCalls calls, Revision revision, Map<Long, Long> ttls) throws E2dException {
    for (Change change : revision.changes()) {
      if (change instanceof Put put && put.lease() != 0 && !granted.contains(put.lease())) {
        long ttl = ttls.getOrDefault(put.lease(), 0L);
        grant(calls, put.lease(), ttl == 0 ? UNKNOWN_SECONDS : Math.max(ttl, minTtlSeconds(calls)));
      }
    }
  }

  private long minTtlSeconds(UnaryCalls calls) throws E2dException {
    if (System.nanoTime() - measured >= MEASURE_NANOS) {
      minTtlSeconds =
          minTtlSeconds(calls.leases().list().size(), new StandbyDatabase(url, channels).size());
      measured = System.nanoTime();
    }
    return minTtlSeconds;
  }

  /** Returns the minimum TTL in seconds for a standby of this size. */
  static long minTtlSeconds(long leases, long databaseBytes) {
    long seconds = MIN_SECONDS + leases / LEASES_PER_SECOND + databaseBytes / BYTES_PER_SECOND;
    return Math.min(seconds, MAX_MIN_TTL_SECONDS);
  }

  private void grant(UnaryCalls calls, long lease, long seconds) throws E2dException {
    try {
      calls.leases().grant(lease, seconds);
    } catch (E2dException e) {
      if (!e.getMessage().contains("lease already exists")) {
        throw e;
      }
    }
    if (granted.size() >= MAX_GRANTED) {
      granted.clear();
    }
    granted.add(lease);
  }

  /**
   * Forgets which leases were granted. Called after a failure, because another node may have
   * revoked some of them.
   */
  void forgetGranted() {
    granted.clear();
  }

  void mayBeUnused(long lease) {
    if (lease != 0) {
      possiblyUnused.add(lease);
    }
  }

  /**
   * Revokes leases without keys, within a short time limit. Must not run while changes are applied.
   */
  void dropUnused(State read) throws E2dException {
    UnaryCalls calls = calls();
    long begin = System.nanoTime();
    if (possiblyUnused.isEmpty() && begin - reviewed > REVIEW_NANOS) {
      possiblyUnused.addAll(whileStandby(calls, read));
      reviewed = begin;
    }
    for (Iterator<Long> next = possiblyUnused.iterator();
        next.hasNext() && System.nanoTime() - begin < DROP_NANOS; ) {
      long lease = next.next();
      next.remove();
      if (!hasKeys(calls, lease)) {
        revoke(calls, lease);
      }
    }
  }

  /**
   * Whether a lease has keys. etcd can only list all of a lease's keys at once, so a response that
   * exceeds the message size limit also means that there are keys.
   */
  private static boolean hasKeys(UnaryCalls calls, long lease) throws E2dException {
    try {
      return !calls
          .leases()
          .describe(lease, LeaseOption.builder().withAttachedKeys().build())
          .getKeys()
          .isEmpty();
    } catch (E2dException e) {
      if (Status.fromThrowable(e).getCode() != Status.Code.RESOURCE_EXHAUSTED) {
        throw e;
      }
      return true;
    }
  }

  /** Revokes the leases whose granted TTL is at most {@code age}. */
  public void expire(State read, Duration age) throws E2dException {
    UnaryCalls calls = calls();
    for (long lease : whileStandby(calls, read)) {
      if (calls.leases().describe(lease, LeaseOption.DEFAULT).getGrantedTTL() <= age.toSeconds()) {
        revoke(calls, lease);
      }
    }
  }

  /** See {@link EtcdStandby#releaseLocks}. */
  public void release(State read, LastSessions sessions) throws E2dException {
    UnaryCalls calls = calls();
    for (KnownLeases.Lease lease : sessions.after(read.position().revision())) {
      long found = calls.leases().keys(lease.id());
      if ((lease.fits(found) && !lease.isOutdated(found))
          || StandbyKeys.roleRevision(calls.standbyKeys()) != read.roleRevision()) {
        continue;
      }
      if (lease.isOutdated(found) && found != 0) {
        grant(calls, lease.heir(found), lease.ttlSeconds());
        calls.leases().moveKeys(lease.id(), lease.heir(found));
      }
      revoke(calls, lease.id());
      if (lease.livesWithoutKeys() && !lease.isOutdated(found)) {
        grant(calls, lease.id(), lease.ttlSeconds());
      }
    }
  }

  /**
   * Returns the leases that were mirrored from the primary. Returns none if the cluster's role has
   * changed since {@code read}, because this cluster's own clients may have leases by then.
   */
  private static Set<Long> whileStandby(UnaryCalls calls, State read) throws E2dException {
    Set<Long> leases = ofPrimary(calls);
    return StandbyKeys.roleRevision(calls.standbyKeys()) == read.roleRevision() ? leases : Set.of();
  }

  private void revoke(UnaryCalls calls, long lease) throws E2dException {
    granted.remove(lease);
    try {
      calls.leases().revoke(lease);
    } catch (E2dException e) {
      if (e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      LOGGER.debug("lease {} was gone already", lease);
    }
  }

  @Override
  public void close() {
    keeper.ifPresent(LeaseKeeper::close);
    keeper = Optional.empty();
    kept = Set.of();
  }
}
