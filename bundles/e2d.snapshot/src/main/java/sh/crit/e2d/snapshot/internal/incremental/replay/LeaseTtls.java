package sh.crit.e2d.snapshot.internal.incremental.replay;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.snapshot.internal.incremental.recorder.ChainRecording;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;

/**
 * Asks etcd for the TTLs of the leases that recorded changes use. A client may revoke a lease and
 * grant another with the same ID, which a watch does not show. So when a known lease is used again,
 * its TTL is queried again before the changes are stored. The exception is a put of the next
 * version of the same key, which proves that the lease stayed alive. Not thread-safe.
 */
public final class LeaseTtls {
  private static final Duration DEADLINE = Duration.ofSeconds(10);
  private static final long UNKNOWN = 0;
  private static final int MAX_REMEMBERED = 20_000;

  private final Recorder.Sources sources;
  private final Map<Long, LastPut> lastPuts = new HashMap<>();
  private final Set<Long> doubtful = new HashSet<>();

  private record LastPut(long created, long version, int keyHash) {}

  public LeaseTtls(Recorder.Sources sources) {
    this.sources = sources;
  }

  /**
   * Looks up the TTLs of the revision's leases that the recording does not know yet, and adds them
   * to the recording.
   */
  public void take(Revision revision, ChainRecording chain) throws E2dException {
    if (lastPuts.size() > MAX_REMEMBERED) {
      lastPuts.clear();
    }
    for (Change change : revision.changes()) {
      if (change instanceof Put put && put.lease() != 0) {
        int hash = put.key().hashCode();
        LastPut before = lastPuts.put(put.lease(), new LastPut(put.created(), put.version(), hash));
        if (!chain.knows(put.lease())) {
          chain.lease(put.lease(), ask(put.lease()).orElse(UNKNOWN));
        } else if (!new LastPut(put.created(), put.version() - 1, hash).equals(before)) {
          doubtful.add(put.lease());
        }
      }
    }
  }

  /**
   * Updates the TTLs of the leases that may have been revoked and granted again with the same ID.
   */
  public void confirm(ChainRecording chain) throws E2dException {
    for (long lease : doubtful) {
      ask(lease).ifPresent(seconds -> chain.lease(lease, seconds));
    }
    doubtful.clear();
  }

  private OptionalLong ask(long lease) throws E2dException {
    return sources.changes().grantedTtl(sources.member().endpoint(), lease, DEADLINE);
  }
}
