package sh.crit.e2d.snapshot.internal.catalog;

import com.google.gson.JsonParseException;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * A small object next to a backup, which records that etcd's users or roles were changed after that
 * backup. It is needed because incremental backups hold only etcd keys, and the next full backup
 * may never be made, or may be lost.
 *
 * @param clusterId the ID of the cluster that has the changed users
 * @param timeline the number of that cluster's timeline
 * @param authVersion the latest auth version (a counter of such changes) that was seen in that
 *     timeline; 0 if unknown
 * @param previousVersion the auth version of the backup; 0 if unknown, or if the backup belongs to
 *     another timeline
 * @param until the last revision at which the cluster is known to have had the previous version
 */
public record UsersNote(
    long clusterId, long timeline, long authVersion, long previousVersion, long until) {
  /** Stands for a note that exists, but cannot be read. */
  static final UsersNote UNREADABLE = new UsersNote(0, 0, 0, 0, 0);

  private static final int ATTEMPTS = 3;

  private record Json(
      String clusterId, long timeline, long authVersion, long formerVersion, long until) {}

  /** Creates a note about a change of users in the backup's own timeline. */
  public static UsersNote after(Entry backup, long previousVersion, long until, long authVersion) {
    Origin origin = backup.origin();
    return new UsersNote(
        origin.clusterId(), origin.timeline().number(), authVersion, previousVersion, until);
  }

  /**
   * Writes a note for the newest backup if the cluster's current users differ from that backup's.
   * Called before the next backup is made.
   */
  public static void beforeBackup(Catalog catalog, Listing listing, Origin now)
      throws E2dException {
    Optional<Entry> newest = listing.best().filter(e -> e.origin().authVersion() != 0);
    if (newest.isEmpty() || now.timeline().diverged() || now.authVersion() == 0) {
      return;
    }
    Origin last = newest.get().origin();
    UsersNote note =
        new UsersNote(now.clusterId(), now.timeline().number(), now.authVersion(), 0, 0);
    if (note.isOf(last)
        ? now.authVersion() > last.authVersion()
        : now.authVersion() != last.authVersion()) {
      note.write(catalog, newest.get().id());
    }
  }

  /** Whether this note is about the given cluster and timeline. */
  boolean isOf(Origin origin) {
    return clusterId == origin.clusterId() && timeline == origin.timeline().number();
  }

  /** Returns the note of a backup; empty if there is none. */
  static Optional<UsersNote> read(Catalog catalog, String backup) throws E2dException {
    String name = catalog.names().usersNote(backup);
    try {
      return Optional.of(parse(SmallObjects.read(catalog.store(), name)));
    } catch (E2dException e) {
      Failures.rethrowUnless(e, ErrorCode.NOT_FOUND, ErrorCode.STORAGE_UNUSABLE);
      boolean exists = e.code() != ErrorCode.NOT_FOUND && catalog.store().find(name).isPresent();
      return exists ? Optional.of(UNREADABLE) : Optional.empty();
    }
  }

  private static UsersNote parse(String text) {
    try {
      Json read = Sidecar.isWhole(text) ? Gsons.PRETTY.fromJson(text, Json.class) : null;
      return read == null || read.clusterId() == null
          ? UNREADABLE
          : new UsersNote(
              HexId.parse(read.clusterId()),
              read.timeline(),
              read.authVersion(),
              read.formerVersion(),
              read.until());
    } catch (JsonParseException | IllegalArgumentException e) {
      return UNREADABLE;
    }
  }

  /** Stores this note for a backup, merged with any existing note. */
  public void write(Catalog catalog, String backup) throws E2dException {
    Store store = catalog.store();
    String name = catalog.names().usersNote(backup);
    for (int attempt = 1; ; attempt++) {
      Optional<StoredObject> there = store.find(name);
      Optional<UsersNote> before = there.isEmpty() ? Optional.empty() : read(catalog, backup);
      UsersNote all = before.map(this::with).orElse(this);
      try {
        if (!before.equals(Optional.of(all))) {
          Condition unchanged = there.map(Condition::unchanged).orElse(Condition.ABSENT);
          SmallObjects.write(store, name, all.text(), unchanged);
        }
        return;
      } catch (E2dException e) {
        if (e.code() != ErrorCode.PRECONDITION_FAILED || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /**
   * Merges this note with an earlier one. If the earlier note is about another timeline, it usually
   * takes precedence, because it records when the backup's users became outdated.
   */
  private UsersNote with(UsersNote earlier) {
    if (earlier.clusterId != clusterId || earlier.timeline != timeline) {
      return earlier.equals(UNREADABLE) || previousVersion != 0 ? this : earlier;
    }
    UsersNote longer = earlier.until >= until ? earlier : this;
    long latest = Math.max(authVersion, earlier.authVersion);
    return new UsersNote(clusterId, timeline, latest, longer.previousVersion, longer.until);
  }

  private String text() {
    Json json = new Json(HexId.format(clusterId), timeline, authVersion, previousVersion, until);
    return Sidecar.checked(Gsons.PRETTY.toJson(json)) + "\n";
  }
}
