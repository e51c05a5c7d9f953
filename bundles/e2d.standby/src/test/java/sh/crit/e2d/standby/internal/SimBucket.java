package sh.crit.e2d.standby.internal;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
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
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.snapshot.Replication.Changes;
import sh.crit.e2d.internal.snapshot.Replication.History;
import sh.crit.e2d.internal.snapshot.Replication.Note;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.StoredObject;

/** The model of a store, which may be slow, stale, lost, or out of a region's reach. */
final class SimBucket {

  final Set<SimRegion> cutFrom = new HashSet<>();
  boolean slow;
  boolean stale;
  boolean withholds;

  /** Whether a backup has revisions whose changes are still awaited. */
  boolean late;

  /** The last version of the users that the primary has noted. */
  long users;

  /** Whether a restore gets the stored changes too. They bring no users. */
  boolean offersChanges;

  /** Oldest first. */
  final List<Backup> backups = new ArrayList<>();

  final Map<History, NavigableMap<Long, Revision>> changes = new HashMap<>();
  private final Map<String, List<Note>> notes = new HashMap<>();
  private final SimRegions world;
  private int versions;

  record Backup(
      String id, History history, long term, long revision, Map<String, Long> keys, long users) {}

  SimBucket(SimRegions world) {
    this.world = world;
  }

  void reach(SimRegion from) throws E2dException {
    world.call(slow);
    if (cutFrom.contains(from)) {
      throw SimRegions.failure(ErrorCode.UNREACHABLE, "the store does not answer");
    }
  }

  Optional<Note> read(String name) {
    List<Note> all = notes.getOrDefault(name, List.of());
    int index = all.size() - 1 - (stale ? world.random.nextInt(4) : 0);
    return index < 0 ? Optional.empty() : Optional.of(all.get(index));
  }

  void write(String name, String text, Condition condition) throws E2dException {
    List<Note> all = notes.computeIfAbsent(name, any -> new ArrayList<>());
    Optional<StoredObject> there =
        all.isEmpty()
            ? Optional.empty()
            : Optional.of(
                new StoredObject(name, 0, Instant.EPOCH, all.get(all.size() - 1).version()));
    if (!condition.holds(there)) {
      throw SimRegions.failure(ErrorCode.PRECONDITION_FAILED, "somebody else has written");
    }
    all.add(new Note(text, "v" + versions++));
    if (name.startsWith("succession")) {
      world.log("record " + text.strip());
    }
    if (slow && world.random.nextInt(8) == 0) {
      throw SimRegions.failure(ErrorCode.UNREACHABLE, "the answer is lost");
    }
  }

  void lose() {
    notes.clear();
    backups.clear();
    changes.clear();
  }

  Optional<Backup> newest() {
    return backups.stream().reduce((older, newer) -> newer);
  }

  Backup backup(String id) throws E2dException {
    return backups.stream()
        .filter(backup -> backup.id().equals(id))
        .findAny()
        .orElseThrow(() -> SimRegions.failure(ErrorCode.NOT_FOUND, "no backup " + id));
  }

  void backUp(SimEtcd etcd) {
    backUp(etcd, etcd.users);
  }

  private void backUp(SimEtcd etcd, long itsUsers) {
    backups.add(
        new Backup(
            "b" + versions++,
            etcd.history(),
            etcd.term,
            etcd.revision,
            new LinkedHashMap<>(etcd.keys),
            itsUsers));
    users = etcd.users;
  }

  /** Makes a first backup, or stores the changes since the last call. */
  void record(SimEtcd etcd) {
    if (newest().filter(backup -> backup.history().equals(etcd.history())).isEmpty()) {
      backUp(etcd);
    }
    users = etcd.users;
    NavigableMap<Long, Revision> chain =
        changes.computeIfAbsent(etcd.history(), any -> new TreeMap<>());
    long reach = chain.isEmpty() ? newest().orElseThrow().revision() : chain.lastKey();
    chain.putAll(etcd.log.tailMap(reach, false));
    if (offersChanges) {
      backUp(etcd, newest().orElseThrow().users());
    }
  }

  Optional<Changes> after(History history, long revision) throws E2dException {
    if (withholds) {
      throw SimRegions.failure(ErrorCode.STORAGE_UNUSABLE, "the changes are no directory");
    }
    Backup newest =
        newest().orElseThrow(() -> SimRegions.failure(ErrorCode.NOT_FOUND, "no backup"));
    NavigableMap<Long, Revision> chain = changes.getOrDefault(history, new TreeMap<>());
    if (chain.containsKey(revision + 1)) {
      List<Revision> some = chain.tailMap(revision, false).values().stream().limit(8).toList();
      return stale && world.random.nextBoolean()
          ? Optional.empty()
          : Optional.of(new Changes(some, Map.of()));
    }
    if (!newest.history().equals(history)) {
      throw SimRegions.failure(ErrorCode.SNAPSHOT_DAMAGED, "the cluster was replaced");
    }
    if (newest.revision() > revision) {
      throw SimRegions.failure(ErrorCode.COMPACTED, "only a newer backup goes on");
    }
    return Optional.empty();
  }
}
