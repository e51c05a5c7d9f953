package sh.crit.e2d.keyspace.internal.past;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords;
import sh.crit.e2d.internal.snapshot.StoredHistory.FullBackup;

/**
 * Finds the state of some keys: in the member's file, in a backup with the changes after it, or in
 * etcd's history within the next backup. Only those keys are kept, and no database is written.
 *
 * <p>A time within a gap stands for the last state before the gap, and a note says so. A revision
 * within a gap is refused, with the states around it.
 */
record StateSearch(PastSources sources, RevisionTimes times, Predicate<Bytes> keys) {
  private static final int MAX_EARLIER_BACKUPS = 3;

  KeyState exactly(long revision) throws E2dException {
    Optional<KeyState> state = find(revision);
    if (state.isEmpty()) {
      throw inGap(revision);
    }
    return state.get();
  }

  KeyState atOrBefore(long revision) throws E2dException {
    Optional<KeyState> state = find(revision);
    if (state.isPresent()) {
      return state.get();
    }
    long before = before(revision);
    if (before == 0) {
      throw inGap(revision);
    }

    sources.note(
        "the state at revision %s is in a gap of the history, so the last state before the gap is used, at %s"
            .formatted(revision, times.moment(before).text()));
    return exactly(before);
  }

  /** Returns the last state before the gap that contains a revision; 0 for none. */
  private long before(long revision) throws E2dException {
    long before = 0;
    for (FullBackup backup : sources.backups()) {
      long reach = sources.reach(backup.revision());
      before = reach < revision ? reach : before;
    }
    return before;
  }

  private E2dException inGap(long revision) throws E2dException {
    long after =
        sources.backups().stream()
            .mapToLong(FullBackup::revision)
            .filter(later -> later > revision)
            .reduce(sources.compacted(), Math::min);
    long before = before(revision);
    return sources.missing(
        "the state at revision "
            + revision
            + " is in a gap of the history"
            + (before > 0 ? "; an earlier one is at " + times.moment(before).text() : "")
            + (after <= sources.latest()
                ? "; a later one is at " + times.moment(after).text()
                : ""));
  }

  private Optional<KeyState> find(long revision) throws E2dException {
    if (times.requireKnown(revision, "revision " + revision) >= sources.compacted()) {
      Optional<KeyState> own = read(sources.node().member(), memberName(), revision);
      if (own.isPresent()) {
        return own;
      }
    }
    for (FullBackup backup : candidates(revision)) {
      // Check again how far the recorded changes reach, because a previous attempt may have found a
      // damaged chunk of them that this backup needs too.
      Optional<DatabaseRecords> file =
          sources.reach(backup.revision()) >= revision ? sources.unpack(backup) : Optional.empty();
      String name = "backup " + backup.id() + " of " + backup.whose();
      Optional<KeyState> stored =
          file.isPresent() ? read(file.get(), name, revision) : Optional.empty();
      if (stored.isPresent()) {
        return stored;
      }
    }
    return Optional.empty();
  }

  /**
   * Describes the member as a source. A companion's records may come from a backup, in which case
   * they have notes.
   */
  private String memberName() {
    return sources.node().member().notes().isEmpty() ? "etcd's own history" : "this node's records";
  }

  private List<FullBackup> candidates(long revision) throws E2dException {
    List<FullBackup> all = sources.backups();
    int next = (int) all.stream().filter(backup -> backup.revision() <= revision).count();
    List<FullBackup> candidates =
        new ArrayList<>(all.subList(Math.max(0, next - MAX_EARLIER_BACKUPS), next));
    Collections.reverse(candidates);
    if (next > 0 && next < all.size() && all.get(next).timeline() == all.get(next - 1).timeline()) {
      candidates.add(all.get(next));
    }
    return candidates;
  }

  /** Returns empty unless the file, with the recorded changes after it, has the whole state. */
  private Optional<KeyState> read(DatabaseRecords file, String name, long revision)
      throws E2dException {
    DatabaseRecords.Extent extent = file.extent();
    if (extent.compacted() > revision) {
      return Optional.empty();
    }
    long last = Math.min(revision, extent.revision());
    LastChanges changes = new LastChanges(sources.node().temporary());
    Optional<KeyState> state = Optional.empty();
    try {
      // Read newest first. A compaction removes the oldest records first, so a reader that begins
      // with the oldest might see a key and then miss its deletion.
      file.newestFirst(
          1,
          last,
          (record, value) -> {
            if (keys.test(record.key())) {
              changes.add(record.position(), PastSources.change(record, value));
            }
            return true;
          });
      if (file.extent().compacted() <= revision
          && (last == revision
              || sources.replay(keys, last, revision, changes::append) == revision)) {
        changes.sort();
        state =
            Optional.of(
                new SortedState(
                    revision,
                    last == revision ? name : name + " and the changes after it",
                    changes));
      }
      return state;
    } finally {
      if (state.isEmpty()) {
        changes.close();
      }
    }
  }
}
