package sh.crit.e2d.standby.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.Position;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.snapshot.Replication.History;
import sh.crit.e2d.standby.internal.state.ClusterRole;

/** The model of a cluster. Each write makes a key of its own, whose name says where it was made. */
final class SimEtcd {

  /** The bytes that each revision takes until it is compacted. */
  static final long REVISION_BYTES = 256;

  /** A schedule makes several times as much history. */
  static final long QUOTA = 200 * REVISION_BYTES;

  final long id;

  /** The revisions at which the keys were made. */
  final Map<String, Long> keys = new LinkedHashMap<>();

  /** Those of them that this cluster has acknowledged to clients. */
  final Map<String, Long> acknowledged = new LinkedHashMap<>();

  /** Since the cluster began; a role or position is a revision with a key of e2d. */
  final NavigableMap<Long, Revision> log = new TreeMap<>();

  final Set<Long> fences = new HashSet<>();

  /** How many fences it has ever had. */
  int fenced;

  long revision;
  long term = 2;

  /** The version of its users. */
  long users = 1;

  String role = "";
  long roleRevision;
  Position position = Position.NONE;

  /** Bytes that no compaction frees. */
  long ballast;

  /** The alarm NOSPACE. */
  boolean full;

  /** The revision of the primary that this standby cannot apply; 0 for none. */
  long indigestible;

  /** How long it takes to apply a revision. */
  long applyMillis;

  /** Clients keep a primary compacted, so only the revisions that a standby applies take space. */
  final NavigableSet<Long> applied = new TreeSet<>();

  private Optional<ClusterRole> parsed = Optional.empty();
  private long parsedAt;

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
    full |= size() >= QUOTA;
    if (full) {
      throw SimRegions.failure(ErrorCode.STORAGE_UNUSABLE, "database space exceeded");
    }
    revision++;
    log.put(revision, new Revision(revision, now, List.of(put(key))));
    if (!key.startsWith("/_e2d")) {
      keys.put(key, revision);
    }
  }

  void apply(Revision next, Instant now) throws E2dException {
    if (next.number() == indigestible) {
      throw new IllegalStateException("a revision that cannot be applied");
    }
    write(key(next), now);
    applied.add(revision);
    position = new Position(next.number(), next.observed().toEpochMilli());
  }

  void compact(long before) {
    applied.headSet(before).clear();
  }

  long size() {
    return ballast + applied.size() * REVISION_BYTES;
  }

  MemberStatus status(boolean honest) {
    List<String> alarms = full && honest ? List.of("memberID:1 alarm:NOSPACE") : List.of();
    long size = honest ? size() : 0;
    return new MemberStatus(
        id, 1, 1, 1, 1, revision, size, false, "3.5.30", alarms, "", "", size, QUOTA, 1);
  }

  History history() {
    return new History(id, 1);
  }

  State state(boolean leads) {
    return new State(id, revision, leads, role, roleRevision, position, fences);
  }

  Optional<ClusterRole> role() {
    try {
      if (parsedAt != roleRevision) {
        parsed = ClusterRole.of(state(false));
        parsedAt = roleRevision;
      }
      return parsed;
    } catch (E2dException e) {
      throw new AssertionError(e);
    }
  }
}
