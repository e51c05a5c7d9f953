package sh.crit.e2d.snapshot.internal.incremental.recorder;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.UsersNote;
import sh.crit.e2d.snapshot.internal.member.MemberUsers;

/**
 * Records in the store that etcd's users or roles have changed. This is recorded before any key
 * that was written after that change is stored. Not thread-safe.
 */
final class AuthChangeRecorder {
  private static final int KEPT = 64;

  private final MemberUsers users;
  private final Catalog.Opening store;

  /** For each auth version, the last revision at which etcd is known to have had that version. */
  private final TreeMap<Long, Long> until = new TreeMap<>();

  /**
   * For each backup ID, the latest auth version that was written to the note next to that backup.
   */
  private final Map<String, Long> noted = new HashMap<>();

  private Optional<Entry> followed = Optional.empty();
  private long version;

  /**
   * The first auth version seen since recording began after the {@code followed} backup. It is used
   * if that backup has no auth version of its own.
   */
  private long first;

  AuthChangeRecorder(MemberUsers users, Catalog.Opening store) {
    this.users = users;
    this.store = store;
  }

  /**
   * Reads and remembers etcd's auth version. That version is at least as recent as all changes that
   * the watch has collected.
   */
  void look(ChainWatch watch) {
    Entry base = watch.restorable().base();
    if (followed.filter(base::sameTimeline).isEmpty()) {
      until.clear();
    }
    long reach = watch.chain().reach();
    // An open watch keeps running after authentication is enabled, even if that locks this node
    // out. So pass the backup's auth version, under which etcd accepted this node.
    long reported = users.member().askAuthVersion(watch.source(), base.origin().authVersion());
    long settled = reported != 0 ? reported : users.versionAfter(reach, 0);
    if (settled != 0 && watch.chain().isConfirmed()) {
      until.put(settled, reach);
    }
    if (until.size() > KEPT) {
      until.remove(until.higherKey(until.firstKey()));
    }
    version = settled != 0 ? settled : users.version();
    if (first == 0 || followed.filter(last -> last.id().equals(base.id())).isEmpty()) {
      first = version;
      noted.clear();
    }
    followed = Optional.of(base);
  }

  /**
   * If users have changed, writes a note next to the backups that the watch records for. Must be
   * called before more of the watch's changes are stored.
   */
  void note(ChainWatch watch) throws E2dException {
    note(watch.restorable().base());
    if (watch.next().isPresent()) {
      note(watch.next().get().target().base());
    }
  }

  private void note(Entry backup) throws E2dException {
    long own = backup.origin().authVersion();
    if (version > noted.getOrDefault(backup.id(), own != 0 ? own : first)) {
      long last = Math.max(until.getOrDefault(own, 0L), backup.origin().revision());
      try (Catalog catalog = store.open()) {
        UsersNote.after(backup, own, last, version).write(catalog, backup.id());
      }
      noted.put(backup.id(), version);
    }
  }
}
