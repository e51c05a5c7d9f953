package sh.crit.e2d.core.internal.standby;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.etcd.Bytes;
import sh.crit.e2d.spi.etcd.EtcdChanges.Put;
import sh.crit.e2d.spi.etcd.EtcdChanges.Revision;
import sh.crit.e2d.spi.etcd.EtcdStandby.Position;
import sh.crit.e2d.spi.etcd.EtcdStandby.State;
import sh.crit.e2d.spi.snapshot.Replication.History;

/** The model of a cluster. Each write makes a key of its own, whose name says where it was made. */
final class SimEtcd {

  final long id;

  /** The revisions at which the keys were made. */
  final Map<String, Long> keys = new LinkedHashMap<>();

  /** Those of them that this cluster has acknowledged to clients. */
  final Map<String, Long> acknowledged = new LinkedHashMap<>();

  /** Since the cluster began; a role or position is a revision with a key of e2d. */
  final NavigableMap<Long, Revision> log = new TreeMap<>();

  final Set<Long> fences = new HashSet<>();
  long revision;
  String role = "";
  long roleRevision;
  Position position = Position.NONE;

  SimEtcd(long id, long revision) {
    this.id = id;
    this.revision = revision;
  }

  static String key(Revision revision) {
    return new String(revision.changes().get(0).key().toArray(), UTF_8);
  }

  static Put put(String key) {
    return new Put(Bytes.of(key), Bytes.of(""), 0, 0, 1);
  }

  void write(String key, Instant now) throws E2dException {
    if (!fences.isEmpty()) {
      throw SimRegions.failure(ErrorCode.STORAGE_UNUSABLE, "corrupt cluster");
    }
    revision++;
    log.put(revision, new Revision(revision, now, List.of(put(key))));
    if (!key.startsWith("/_e2d")) {
      keys.put(key, revision);
    }
  }

  History history() {
    return new History(id, 1);
  }

  State state(boolean leads) {
    return new State(id, revision, leads, role, roleRevision, position, fences);
  }

  Optional<ClusterRole> role() {
    try {
      return ClusterRole.of(state(false));
    } catch (E2dException e) {
      throw new AssertionError(e);
    }
  }
}
