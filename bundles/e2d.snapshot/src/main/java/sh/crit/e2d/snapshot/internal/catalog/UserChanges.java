package sh.crit.e2d.snapshot.internal.catalog;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.RestoreTime;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * Determines whether etcd's users, roles or authentication were changed after a given backup, the
 * base backup. It compares auth versions, which grow with each such change within a timeline. The
 * versions come from {@link UsersNote}s and from the descriptions of later backups, even those that
 * cannot be restored. An unknown version (0) proves nothing.
 */
public final class UserChanges {
  /**
   * The number of backups before the base backup whose users notes are read. Older backups stopped
   * receiving incremental backups long before the base backup was made.
   */
  private static final int EARLIER_NOTES = 3;

  private final Entry base;
  private final List<Sighting> own = new ArrayList<>();
  private final List<Sighting> later = new ArrayList<>();
  private boolean noted;

  /** An observation of the auth version that a timeline had at this revision or later. */
  private record Sighting(long timeline, long term, long version, long revision) {
    /**
     * Whether a recovery bumped the revision between the two sightings. That starts a new timeline
     * even if the number stays the same, as in {@link Entry#sameTimeline}.
     */
    boolean hasJumpedSince(Sighting previous) {
      return RestoreTime.hasJumped(previous.term, previous.revision, term, revision);
    }

    static Sighting of(Origin seen) {
      return new Sighting(
          seen.timeline().number(), seen.term(), seen.authVersion(), seen.revision());
    }
  }

  /**
   * A change of users or roles.
   *
   * @param until the last revision at which the users are known to have matched the backup's;
   *     {@code Long.MAX_VALUE} if only a later timeline has different users
   * @param version the latest auth version; 0 if unknown
   */
  public record Found(long until, long version) {}

  private UserChanges(Entry base) {
    this.base = base;
  }

  /**
   * Returns the change of users after a backup, if one is known.
   *
   * @param chains the IDs of other backups whose incremental backups hold changes made after this
   *     backup
   * @param running the current state of a running member, if there is one
   */
  public static Optional<Found> after(
      Catalog catalog, Listing listing, Entry base, Set<String> chains, Optional<Origin> running)
      throws E2dException {
    if (base.isForeign()) {
      return Optional.empty();
    }
    UserChanges changes = new UserChanges(base);
    listing.entries().forEach(entry -> changes.add(entry.origin()));
    running
        .flatMap(now -> listing.headOf(now.clusterId()).map(e -> now.on(e.origin().timeline())))
        .ifPresent(changes::add);
    // These notes are read by name, because the store's listing may not show them yet.
    Set<String> notes = new HashSet<>(chains);
    notes.add(base.id());
    Set<String> certain = new HashSet<>(notes);
    listing.entries().stream().filter(changes::follows).forEach(e -> certain.add(e.id()));
    for (StoredObject object : catalog.store().list(catalog.names().folder())) {
      catalog.names().idOfUsersNote(object.name()).ifPresent(notes::add);
      Optional<String> id = catalog.names().idOfSidecar(object.name());
      if (id.isPresent() && listing.entry(id.get()).isEmpty()) {
        catalog.description(object, id.get()).ifPresent(lost -> changes.add(lost.origin()));
      }
    }
    changes.earlier(listing).stream().limit(1).forEach(e -> notes.add(e.id()));
    changes.earlier(listing).stream()
        .skip(EARLIER_NOTES)
        .filter(e -> !certain.contains(e.id()))
        .forEach(e -> notes.remove(e.id()));
    for (String id : notes) {
      long term = listing.entry(id).map(entry -> entry.origin().term()).orElse(0L);
      UsersNote.read(catalog, id)
          .ifPresent(note -> changes.add(note, id, term, certain.contains(id)));
    }
    return changes.result();
  }

  /**
   * Returns the highest auth version that a backup or its users note records; 0 if unknown. An
   * unreadable note counts as the backup's version plus one.
   */
  public static long latest(Catalog catalog, Entry backup) throws E2dException {
    Origin origin = backup.origin();
    Optional<UsersNote> note = UsersNote.read(catalog, backup.id());
    if (note.filter(UsersNote.UNREADABLE::equals).isPresent()) {
      return origin.authVersion() + 1;
    }
    return Math.max(
        origin.authVersion(),
        note.filter(found -> found.isOf(origin)).map(UsersNote::authVersion).orElse(0L));
  }

  private boolean follows(Entry other) {
    return other.sameTimeline(base) && other.origin().revision() > base.origin().revision();
  }

  /** Returns the backups before the base backup, latest first. */
  private List<Entry> earlier(Listing listing) {
    long timeline = base.origin().timeline().number();
    return listing.entries().stream()
        .filter(e -> !e.id().equals(base.id()) && !follows(e))
        .filter(e -> e.origin().timeline().number() <= timeline)
        .filter(e -> !e.sameTimelineNumber(base) || !e.origin().hasJumpedSince(base.origin()))
        .sorted(
            Comparator.comparing(base::sameTimeline)
                .thenComparingLong(e -> e.origin().revision())
                .thenComparingLong(e -> e.origin().index())
                .reversed())
        .toList();
  }

  private void add(Origin seen) {
    boolean same = seen.clusterId() == base.origin().clusterId();
    if (same || !seen.timeline().diverged()) {
      add(same, Sighting.of(seen));
    }
  }

  /**
   * Adds the sightings from the users note of a backup.
   *
   * @param term the raft term of that backup; 0 if unknown
   * @param certain whether the mere existence of the note implies a change after the base backup,
   *     so that it counts even if it is unreadable
   */
  private void add(UsersNote note, String backup, long term, boolean certain) {
    boolean here =
        backup.equals(base.id()) && (note.isOf(base.origin()) || base.origin().authVersion() == 0);
    noted |= here || (certain && note.equals(UsersNote.UNREADABLE));
    boolean same = note.clusterId() == base.origin().clusterId();
    add(same, new Sighting(note.timeline(), term, note.previousVersion(), note.until()));
    add(same, new Sighting(note.timeline(), term, note.authVersion(), note.until()));
  }

  private void add(boolean sameCluster, Sighting seen) {
    Timeline timeline = base.origin().timeline();
    if (seen.version() == 0) {
      return;
    }
    if (sameCluster && seen.timeline() == timeline.number()) {
      Sighting backup = Sighting.of(base.origin());
      // If the backup's auth version is unknown, only the revision shows which sightings came after
      // it.
      boolean tells = backup.version() != 0 || seen.revision() > backup.revision();
      if (seen.hasJumpedSince(backup)) {
        later.add(seen);
      } else if (tells && !backup.hasJumpedSince(seen)) {
        own.add(seen);
      }
    } else if (seen.timeline() > timeline.number() && !timeline.diverged()) {
      later.add(seen);
    }
  }

  private Optional<Found> result() {
    long known = base.origin().authVersion();
    long version = known != 0 ? known : own.stream().mapToLong(Sighting::version).min().orElse(0);
    long latest = own.stream().mapToLong(Sighting::version).max().orElse(0);
    if (noted || latest > version) {
      long until =
          own.stream()
              .filter(seen -> seen.version() == known)
              .mapToLong(Sighting::revision)
              .reduce(base.origin().revision(), Math::max);
      return Optional.of(new Found(until, latest > version ? latest : 0));
    }
    Optional<Sighting> current =
        later.stream()
            .max(
                Comparator.comparingLong(Sighting::timeline).thenComparingLong(Sighting::revision));
    return later.stream()
        .filter(seen -> seen.timeline() == current.orElseThrow().timeline())
        .filter(seen -> !current.orElseThrow().hasJumpedSince(seen))
        .filter(seen -> version != 0 && seen.version() != version)
        .max(Comparator.comparingLong(Sighting::version))
        .map(seen -> new Found(Long.MAX_VALUE, seen.version()));
  }
}
