package sh.crit.e2d.snapshot.internal.retention;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.HoldMark;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.incremental.replay.Point;
import sh.crit.e2d.snapshot.internal.schedule.Timing;

/**
 * Tracks the backups that must not be deleted, because some process is reading them or is about to
 * restore them. Other processes learn of this through a {@link HoldMark}, a marker object in the
 * store. If the marker cannot be written, the work continues, and only this process protects the
 * backups. Thread-safe.
 *
 * <p>A node can therefore still delete a backup that another process is reading, if that process
 * cannot write to the store, or if their clocks differ by more than 25 minutes. The read then
 * fails.
 */
public final class BackupsInUse {
  private static final Logger LOG = LoggerFactory.getLogger(BackupsInUse.class);

  /**
   * How long a marker is valid. This is long enough for the operator to confirm a restore plan, or
   * for the backup that is made before a restore.
   */
  private static final Duration TERM = Duration.ofMinutes(30);

  /** How often a marker is renewed. The rest of its validity allows for clock skew. */
  private static final Duration RENEWAL = Duration.ofMinutes(5);

  /** How long the later steps of a restore reuse the marker that was written for its plan. */
  private static final Duration FRESH = Duration.ofMinutes(1);

  /**
   * A marker that expires further in the future is ignored, because its writer's clock was wrong.
   */
  private static final Duration IMPLAUSIBLE = Duration.ofDays(1);

  private final Timing timing;
  private final List<Hold> holds = new CopyOnWriteArrayList<>();
  private final Map<String, Duration> planned = new ConcurrentHashMap<>();

  /** When each marker for a planned restore was written, keyed by store URL and backup ID. */
  private final Map<List<String>, Duration> marked = new ConcurrentHashMap<>();

  BackupsInUse(Timing timing) {
    this.timing = timing;
  }

  /** Returns the IDs of the backups that are needed to restore a state. */
  public static Set<String> ids(Point state) {
    Set<String> ids = new HashSet<>(state.chain().bases());
    ids.add(state.chain().base().id());
    return ids;
  }

  /** Protects backups for {@code TERM}, because a restore from them is planned. */
  public void plan(Catalog catalog, Set<String> ids) {
    ids.forEach(id -> planned.put(id, timing.elapsed()));
    mark(catalog, ids).forEach(m -> marked.put(List.of(catalog.url(), m.id()), timing.elapsed()));
  }

  /**
   * Protects all backups until the returned hold is narrowed or closed. The catalog must stay open.
   */
  public Hold hold(Catalog catalog, Listing listing) {
    return hold(catalog, listing, HoldMark.ALL);
  }

  /** Returns a hold that initially protects only one backup. */
  public Hold hold(Catalog catalog, Listing listing, String id) {
    Hold hold = new Hold(catalog);
    // Write no marker to an empty store, because the store would then not count as new.
    if (!listing.entries().isEmpty()) {
      holds.add(hold);
      hold.keepOnly(Set.of(id));
      hold.renewLater();
    }
    return hold;
  }

  /** Returns a test for whether this or another process is using a backup at the given time. */
  Predicate<Entry> read(Catalog catalog, Instant now) throws E2dException {
    Duration ended = timing.elapsed().minus(TERM);
    planned.values().removeIf(since -> since.compareTo(ended) < 0);
    Set<String> ids = new HashSet<>(planned.keySet());
    holds.stream()
        .filter(h -> h.catalog.url().equals(catalog.url()))
        .forEach(h -> ids.addAll(h.ids));
    HoldMark.list(catalog).stream().filter(m -> counts(m, now)).forEach(m -> ids.add(m.id()));
    return backup -> ids.contains(HoldMark.ALL) || ids.contains(backup.id());
  }

  /** Deletes the expired markers that restore plans and killed processes have left behind. */
  void tidy(Catalog catalog, Instant now) throws E2dException {
    unmark(catalog, HoldMark.list(catalog).stream().filter(m -> !counts(m, now)).toList());
  }

  private boolean counts(HoldMark mark, Instant now) {
    return mark.until().isAfter(now) && mark.until().isBefore(timing.instant().plus(IMPLAUSIBLE));
  }

  /** Writes markers for the backups, and returns the markers that the store has accepted. */
  private List<HoldMark> mark(Catalog catalog, Set<String> ids) {
    String holder = Long.toHexString(UUID.randomUUID().getLeastSignificantBits());
    List<HoldMark> written = new ArrayList<>();
    try {
      for (String id : ids.stream().filter(id -> needsMark(catalog, id)).toList()) {
        HoldMark mark = new HoldMark(id, timing.instant().plus(TERM), holder);
        mark.write(catalog);
        written.add(mark);
      }
    } catch (E2dException e) {
      LOG.debug("other nodes cannot be told that backups are in use", e);
    }
    return written;
  }

  private boolean needsMark(Catalog catalog, String id) {
    Duration stale = timing.elapsed().minus(FRESH);
    marked.values().removeIf(since -> since.compareTo(stale) < 0);
    return !BackupObjectNames.isForeign(id) && !marked.containsKey(List.of(catalog.url(), id));
  }

  /** Deletes markers, even if the thread has been interrupted. */
  private static void unmark(Catalog catalog, List<HoldMark> marks) {
    boolean interrupted = Thread.interrupted();
    try {
      for (HoldMark mark : marks) {
        mark.delete(catalog);
      }
    } catch (E2dException e) {
      LOG.debug("a hold stays in the store, where it ends by itself", e);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Protects backups from deletion until it is closed. A renewal does not delete the previous
   * markers, because a concurrent listing could then miss both the old and the new marker.
   */
  public final class Hold implements AutoCloseable {
    private final Catalog catalog;
    private final List<HoldMark> marks = new ArrayList<>();
    private volatile Set<String> ids = Set.of();

    private Hold(Catalog catalog) {
      this.catalog = catalog;
    }

    /** Narrows the hold to these backups. */
    public synchronized void keepOnly(Set<String> needed) {
      if (holds.contains(this) && !needed.equals(ids)) {
        List<HoldMark> previous = List.copyOf(marks);
        ids = needed;
        marks.clear();
        marks.addAll(mark(catalog, needed));
        unmark(catalog, previous);
      }
    }

    private void renewLater() {
      timing.after(
          RENEWAL,
          () ->
              Loop.once(
                  "the renewal of a backup's in-use marker",
                  Loop.UNLIMITED,
                  LOG::error,
                  this::renew));
    }

    private synchronized void renew() {
      if (holds.contains(this)) {
        renewLater();
        marks.addAll(mark(catalog, ids));
      }
    }

    @Override
    public synchronized void close() {
      holds.remove(this);
      unmark(catalog, marks);
      marks.clear();
    }
  }
}
