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
 * Notes in the store that users or roles have changed, before any key that was written afterwards
 * gets there. One thread at a time.
 */
final class AuthChangeRecorder {
  private static final int KEPT = 64;

  private final MemberUsers users;
  private final Catalog.Opening store;

  /** For each version of the users, the last revision that is known to have had it. */
  private final TreeMap<Long, Long> until = new TreeMap<>();

  /** For each backup, the version that is noted beside it. */
  private final Map<String, Long> noted = new HashMap<>();

  private Optional<Entry> followed = Optional.empty();
  private long version;

  /** The first version that was seen after that backup, which stands in if it names none. */
  private long first;

  AuthChangeRecorder(MemberUsers users, Catalog.Opening store) {
    this.users = users;
    this.store = store;
  }

  /** Reads the version that includes all changes which the watch has collected. */
  void look(ChainWatch watch) {
    Entry base = watch.restorable().base();
    if (followed.filter(base::sameTimeline).isEmpty()) {
      until.clear();
    }
    long reach = watch.chain().reach();
    // A watch goes on when authentication is enabled, even if that keeps this node out.
    long told = users.member().askAuthVersion(watch.source(), base.origin().authVersion());
    long settled = told != 0 ? told : users.versionAfter(reach, 0);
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

  /** Writes the notes that the chains of the watch need before their next chunks. */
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
