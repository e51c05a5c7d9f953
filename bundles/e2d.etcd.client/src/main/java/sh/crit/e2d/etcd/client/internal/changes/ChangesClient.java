package sh.crit.e2d.etcd.client.internal.changes;

import io.etcd.jetcd.lease.LeaseTimeToLiveResponse;
import io.etcd.jetcd.options.LeaseOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.client.internal.ChannelPool;
import sh.crit.e2d.etcd.client.internal.LeaseCalls;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.restore.KnownLeases;

/** Watches and replays changes. Does not own its connections. */
public final class ChangesClient implements EtcdChanges {
  private final ChannelPool channels;
  private final Path spool;

  /** Creates a client that stores large revisions in the system's temporary directory. */
  public ChangesClient(ChannelPool channels) {
    this(channels, Path.of(System.getProperty("java.io.tmpdir")));
  }

  /**
   * Creates a client without connecting.
   *
   * @param spool the directory for revisions that are too large for the heap
   */
  public ChangesClient(ChannelPool channels, Path spool) {
    this.spool = spool;
    this.channels = channels;
  }

  @Override
  public Feed watch(String endpoint, long from, Duration deadline) throws E2dException {
    return WatchFeed.of(endpoint, WatchCall.open(endpoint, channels, from, deadline), spool);
  }

  @Override
  public OptionalLong grantedTtl(String endpoint, long lease, Duration deadline)
      throws E2dException {
    LeaseTimeToLiveResponse answer =
        new LeaseCalls(endpoint, channels, deadline).describe(lease, LeaseOption.DEFAULT);
    // For an expired lease etcd reports a remaining time of -1 and a granted time of 0.
    return answer.getTTL() < 0 || answer.getGrantedTTL() <= 0
        ? OptionalLong.empty()
        : OptionalLong.of(answer.getGrantedTTL());
  }

  @Override
  public Optional<List<LiveLease>> leases(String endpoint, int most, Duration deadline)
      throws E2dException {
    return new LeaseCalls(endpoint, channels, deadline).liveLeases(most);
  }

  @Override
  public long leaseKeys(String endpoint, long lease, Duration deadline) throws E2dException {
    return new LeaseCalls(endpoint, channels, deadline).keys(lease);
  }

  @Override
  public long leasedKeys(String endpoint, long lease, Consumer<Bytes> keys, Duration deadline)
      throws E2dException {
    return new LeaseCalls(endpoint, channels, deadline)
        .keys(lease, key -> keys.accept(Bytes.of(key)));
  }

  /**
   * Returns the fingerprint of each lease, which is a hash of its keys. Keeps all leases in etcd
   * alive meanwhile.
   *
   * @throws E2dException NOT_FOUND if one of the given leases has expired
   */
  public Map<Long, Long> fingerprints(String endpoint, List<Long> leases, Duration deadline)
      throws E2dException {
    UnaryCalls calls = new UnaryCalls("etcd.lease", endpoint, channels, deadline);
    Map<Long, Long> found = new HashMap<>();
    try (LeaseKeeper keeper = calls.keeper()) {
      calls.leases().list().forEach(keeper::add);
      for (long lease : leases) {
        found.put(lease, calls.leases().keys(lease));
        if (found.get(lease) == 0 && !calls.leases().renew(lease)) {
          throw new E2dException(
              ErrorCode.NOT_FOUND, "etcd.lease", endpoint, "a lease has expired");
        }
      }
    }
    return found;
  }

  /**
   * Revokes leases one at a time, which deletes their keys. The etcd must have no other writer. All
   * leases in that etcd are kept alive meanwhile, because none may expire before it is revoked.
   *
   * @param deadline the timeout for each etcd call
   * @throws E2dException NOT_FOUND when a lease expired before it was revoked
   */
  public void revoke(String endpoint, List<Long> leases, Duration deadline) throws E2dException {
    UnaryCalls calls = new UnaryCalls("etcd.revoke", endpoint, channels, deadline);
    try (LeaseKeeper keeper = calls.keeper()) {
      calls.leases().list().forEach(keeper::add);
      for (long lease : leases) {
        keeper.remove(lease);
        SlowRequest.revoke(calls, lease);
      }
    }
  }

  /**
   * Like {@link #revoke}, but first moves the keys of each lease to another lease.
   *
   * @param heirs the new leases, by the IDs of the leases to revoke
   */
  public void replace(String endpoint, SortedMap<Long, KnownLeases.Lease> heirs, Duration deadline)
      throws E2dException {
    UnaryCalls calls = new UnaryCalls("etcd.revoke", endpoint, channels, deadline);
    try (LeaseKeeper keeper = calls.keeper()) {
      List<Long> existing = calls.leases().list();
      existing.forEach(keeper::add);
      Set<Long> granted = new HashSet<>(existing);
      for (Map.Entry<Long, KnownLeases.Lease> each : heirs.entrySet()) {
        long heir = each.getValue().id();
        if (granted.add(heir)) {
          calls.leases().grant(heir, each.getValue().ttlSeconds());
          keeper.add(heir);
        }
        calls.leases().moveKeys(each.getKey(), heir);
        keeper.remove(each.getKey());
        calls.leases().revoke(each.getKey());
      }
    }
  }

  @Override
  public Replay replay(String endpoint, Duration deadline) throws E2dException {
    return LiveReplay.begin(new UnaryCalls("etcd.replay", endpoint, channels, deadline));
  }
}
