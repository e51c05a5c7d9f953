package sh.crit.e2d.snapshot.internal.retention;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.RetentionPolicy;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.controlplane.FileRetention;
import sh.crit.e2d.snapshot.internal.incremental.chain.ChangeRetention;
import sh.crit.e2d.snapshot.internal.incremental.replay.Points;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.spi.storage.StoredObject;

/** Deletes incomplete backups, and those that the retention policy does not keep. Thread-safe. */
public final class Pruner {
  private static final Logger LOG = LoggerFactory.getLogger(Pruner.class);
  private static final String NOT_KEPT = "backup {} is deleted: retention does not keep it";
  private static final Duration RESERVED = Duration.ofDays(1);
  private static final RetentionPolicy NEWEST_ONLY =
      new RetentionPolicy(Duration.ZERO, Duration.ZERO, Duration.ZERO, 1);

  private final RetentionPolicy policy;
  private final ChangeRetention changes;
  private final Points points;
  private final Timing timing;
  private final AgeClock ages;
  private final BackupsInUse inUse;
  private final boolean prunesFiles;
  private final Map<String, Duration> reserved = new ConcurrentHashMap<>();

  public Pruner(BackupSettings settings, boolean prunesFiles, Points points, Timing timing) {
    this.prunesFiles = prunesFiles;
    this.policy = settings.retention();
    this.changes = new ChangeRetention(settings.keepChanges(), points);
    this.points = points;
    this.timing = timing;
    this.inUse = new BackupsInUse(timing);
    // With snapshot.interval auto, the last backup is often nearly a day old, so trust the clock
    // even if that backup is up to two days old.
    this.ages = new AgeClock(timing, Duration.ofDays(settings.auto() ? 2 : 1));
  }

  public BackupsInUse inUse() {
    return inUse;
  }

  /**
   * Protects a backup that is being restored for a day, however old it is. The slowest node may
   * still need it when the other nodes are already making new backups.
   */
  public void reserve(String id) {
    reserved.put(id, timing.elapsed());
  }

  /**
   * Whether a restore has reserved the backup. Another tool's backup may have been reserved under
   * its hash-based ID, before e2d added it to its own backups.
   */
  private boolean isReserved(Entry entry) {
    Duration ended = timing.elapsed().minus(RESERVED);
    reserved.values().removeIf(since -> since.compareTo(ended) < 0);
    return reserved.containsKey(entry.id())
        || reserved.containsKey(BackupObjectNames.foreignId(entry.stored().sha256()));
  }

  /**
   * Deletes the backups that retention does not keep, newest first.
   *
   * @param dryRun whether to only list the backups instead of deleting them
   * @return the deleted backups, or those that would be deleted
   */
  public List<Entry> run(Catalog catalog, boolean dryRun) throws E2dException {
    RetentionScope scope = new RetentionScope(catalog.listing());
    Listing listing = scope.own();
    Instant now = ages.now(listing);
    Set<String> history = changes.needed(catalog, listing, now);
    List<Entry> superfluous =
        Stream.concat(
                superfluous(catalog, listing, policy, now).stream(), scope.abandoned(policy, now))
            .filter(e -> !history.contains(e.id()) && !isReserved(e))
            .toList();
    if (dryRun) {
      return superfluous.stream().filter(inUse.read(catalog, now).negate()).toList();
    }
    List<Entry> deleted = new ArrayList<>();
    for (Entry entry : superfluous) {
      if (remove(catalog, entry, now)) {
        LOG.info(NOT_KEPT, entry.id());
        deleted.add(entry);
      }
    }
    if (!deleted.isEmpty()) {
      inUse.tidy(catalog, now);
    }
    if (scope.ownsStore()) {
      deleteOrphans(catalog, scope.all(), now);
      if (prunesFiles) {
        FileRetention.prune(
            catalog, scope.all().entries().stream().filter(e -> !deleted.contains(e)).toList());
      }
    }
    return List.copyOf(deleted);
  }

  private static void deleteOrphans(Catalog catalog, Listing listing, Instant now)
      throws E2dException {
    for (StoredObject orphan : listing.orphans()) {
      if (RetentionPolicy.abandoned(orphan.modified(), now)) {
        catalog.store().delete(orphan.name());
        LOG.info(
            "{} is deleted: it belongs to no complete backup", catalog.store().url(orphan.name()));
      }
    }
    catalog.deleteOrphans(listing, now);
  }

  /**
   * Frees space in a full store by deleting backups earlier than {@link #run} would: the oldest
   * first, until another backup as large as the newest fits. This may shorten the window for
   * point-in-time recovery.
   *
   * @return how many backups were deleted
   */
  public int freeUpSpace(Catalog catalog) throws E2dException {
    RetentionScope scope = new RetentionScope(catalog.listing());
    Listing listing = scope.own();
    long wanted = listing.best().map(e -> e.stored().bytes()).orElse(0L);
    Instant now = ages.now(listing);
    List<Entry> own = new ArrayList<>(superfluous(catalog, listing, policy.thinned(), now));
    Collections.reverse(own);
    int deleted = 0;
    for (Entry entry : othersFirst(scope, own)) {
      if ((wanted > 0 || deleted == 0) && remove(catalog, entry, now)) {
        LOG.info(NOT_KEPT, entry.id());
        wanted -= entry.stored().bytes();
        deleted++;
      }
    }
    return deleted;
  }

  /**
   * Deletes full backups and their incremental backups, regardless of retention, because etcd needs
   * the disk space.
   *
   * @param least the minimum number of bytes to free; nothing is deleted if fewer can be freed
   * @return whether any backup was deleted
   */
  boolean deleteForEtcdSpace(Catalog catalog, long wanted, long least) throws E2dException {
    RetentionScope scope = new RetentionScope(catalog.listing());
    Listing listing = scope.own();
    List<Entry> victims = new ArrayList<>();
    long freed = 0;
    for (Entry entry : othersFirst(scope, expendable(catalog, listing))) {
      if (freed < wanted) {
        victims.add(entry);
        freed += entry.stored().bytes();
        for (StoredObject chunk : catalog.store().list(catalog.names().changes(entry.id()))) {
          freed += chunk.size();
        }
      }
    }
    if (freed < least) {
      return false;
    }
    boolean deleted = false;
    for (Entry entry : victims) {
      if (remove(catalog, entry, ages.now(listing))) {
        LOG.warn("backup {} is deleted early, to free space for etcd", entry.id());
        deleted = true;
      }
    }
    return deleted;
  }

  /**
   * Returns all backups that a restore of the newest state does not need, oldest first. Those that
   * are retained as hourly or daily backups come last.
   */
  private List<Entry> expendable(Catalog catalog, Listing listing) throws E2dException {
    Set<Entry> thin = Set.copyOf(policy.thinned().superfluous(listing, ages.now(listing)));
    // Use a time after all backups, so that none is kept for being recent, whatever the clocks say.
    Instant afterAll =
        listing.entries().stream()
            .map(Entry::time)
            .max(Comparator.naturalOrder())
            .orElse(Instant.EPOCH)
            .plusSeconds(1);
    return superfluous(catalog, listing, NEWEST_ONLY, afterAll).stream()
        .filter(inUse.read(catalog, ages.now(listing)).negate())
        .sorted(Comparator.comparing((Entry e) -> !thin.contains(e)).thenComparing(Entry::time))
        .toList();
  }

  private List<Entry> othersFirst(RetentionScope scope, List<Entry> own) {
    return Stream.concat(scope.spare().filter(e -> !isReserved(e)), own.stream()).toList();
  }

  private List<Entry> superfluous(
      Catalog catalog, Listing listing, RetentionPolicy kept, Instant now) throws E2dException {
    Optional<Entry> newest = listing.best();
    Set<String> needed =
        newest.isPresent() ? points.needed(catalog, listing, newest.get()) : Set.of();
    return kept.superfluous(listing, now).stream()
        .filter(e -> !isReserved(e) && !needed.contains(e.id()))
        .toList();
  }

  /**
   * Deletes a backup unless it is in use. The store is checked again for each backup, because
   * deleting can take a long time.
   */
  private boolean remove(Catalog catalog, Entry entry, Instant now) throws E2dException {
    if (inUse.read(catalog, now).test(entry)) {
      LOG.info("backup {} is not deleted yet: it is in use", entry.id());
      return false;
    }
    catalog.remove(entry);
    return true;
  }

  /**
   * Provides the current time for calculating the ages of backups. If the system clock is ahead,
   * all backups look old and would be deleted. So a time that is later than expected is trusted
   * only after a day. Thread-safe.
   */
  private static final class AgeClock {
    /** The tolerated clock jump, which is larger than any correction by time synchronisation. */
    private static final Duration STEP = Duration.ofMinutes(10);

    private static final Duration BELIEVED = Duration.ofDays(1);

    private final Timing timing;
    private final Duration usual;
    private Instant clock;
    private Duration elapsed;
    private Optional<Duration> ahead = Optional.empty();
    private boolean compared;

    /**
     * @param usual the maximum age of the last backup at which the clock is trusted at startup
     */
    AgeClock(Timing timing, Duration usual) {
      this.usual = usual;
      this.timing = timing;
      this.clock = timing.instant();
      this.elapsed = timing.elapsed();
    }

    /**
     * Compares the startup time with the last backup, once. If that backup is unusually old, the
     * clock may have been ahead at startup, so the backup's time is used instead.
     */
    private void compare(Listing listing) {
      if (!compared) {
        compared = true;
        Instant start = clock;
        listing.entries().stream()
            .map(Entry::time)
            .filter(time -> time.isBefore(start))
            .max(Comparator.naturalOrder())
            .filter(last -> last.isBefore(start.minus(usual)))
            .ifPresent(last -> clock = last);
      }
    }

    /**
     * Returns the clock's time. If the clock has jumped ahead, returns the time derived from the
     * monotonic clock instead, for up to a day.
     */
    synchronized Instant now(Listing listing) {
      compare(listing);
      Instant shown = timing.instant();
      Duration since = timing.elapsed();
      Instant passed = clock.plus(since).minus(elapsed);
      boolean isAhead = shown.isAfter(passed.plus(STEP));
      if (isAhead && ahead.isEmpty()) {
        ahead = Optional.of(since);
        LOG.warn(
            "the clock shows {}, which is later than expected by {}; for a day this clock is not"
                + " used to delete old backups",
            shown,
            Duration.between(passed, shown));
      }
      if (isAhead && since.minus(ahead.orElseThrow()).compareTo(BELIEVED) < 0) {
        return passed;
      }
      ahead = Optional.empty();
      clock = shown;
      elapsed = since;
      return shown;
    }
  }
}
