package sh.crit.e2d.snapshot.internal.rescue;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.text.TypedTime;
import sh.crit.e2d.internal.snapshot.RescueView;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.replay.Points;
import sh.crit.e2d.snapshot.internal.make.BackupReader;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.pipeline.Restore;
import sh.crit.e2d.snapshot.internal.store.Stores;
import sh.crit.e2d.spi.storage.OldVersions;
import sh.crit.e2d.spi.storage.OldVersions.Retention;
import sh.crit.e2d.spi.storage.Store;

/**
 * Copies a versioned backup store as it was at a given time. Only the store's own timestamps decide
 * what is included, because anybody who has the encryption key can forge the times in the backups'
 * names and metadata. All checks that can refuse the copy run before anything is written.
 * Thread-safe.
 *
 * @param stores the storage plugins without any wrapper, which would hide old object versions
 */
public record Rescuer(
    String url, Stores stores, BackupReader reader, ChunkStore chunks, InstantSource clock) {
  static final String OPERATION = "snapshot.rescue";
  private static final int ERRORS_SHOWN = 3;

  /** See {@link sh.crit.e2d.internal.snapshot.Snapshots#rescue}. */
  public RescueView rescue(String at, String to, Consumer<String> progress) throws E2dException {
    Instant time = time(at);
    try (Store source = stores.openArgument("the store to read", url);
        Catalog there = new Catalog(stores.openArgument("--to", to), new CatalogCache())) {
      OldVersions versions =
          source.oldVersions().orElseThrow(() -> refused(source, StoreCheck.LACKING));
      List<String> doubts = new ArrayList<>();
      Optional<Duration> kept = keptFor(source, versions, doubts::add);
      RescueTarget target = RescueTarget.open(there, source, time);
      progress.accept("listing the versions of " + source.url(source.newest()));
      PastStore then = past(source, versions, time);
      Catalog past = new Catalog(then, new CatalogCache());
      Listing listing = past.listing();
      Optional<String> expiry =
          kept.filter(age -> time.isBefore(clock.instant().minus(age)))
              .map(age -> "the store expires old versions after " + StoreCheck.days(age));
      if (listing.best().isEmpty()) {
        throw nothing(then, time, expiry);
      }
      requireReadableBackup(then, listing);
      expiry.ifPresent(why -> doubts.add(why + ", so a part of what it held then may be missing"));
      if (past.lastPublished().flatMap(listing::entry).isEmpty()) {
        doubts.add(
            "the backup that was the newest then may be missing, because its versions are gone, or versioning was off or suspended");
      }
      return new HistoryCopy(then, target, reader, chunks, clock, progress)
          .run(listing, time, to, doubts);
    }
  }

  private Instant time(String typed) throws E2dException {
    Instant now = clock.instant();
    Instant time;
    try {
      time = TypedTime.parse(typed, now.atZone(ZoneId.systemDefault()));
    } catch (IllegalArgumentException e) {
      throw Points.badUsage(typed, "--at: " + e.getMessage().replace(", or a revision", ""));
    }
    if (time.isAfter(now)) {
      throw Points.badUsage(typed, "--at: " + HumanText.time(time) + " is in the future");
    }
    return time.truncatedTo(ChronoUnit.SECONDS);
  }

  /**
   * Returns how long old versions are kept, if known. Missing permission to read the store's
   * settings is only added to the doubts, because the versions may still be readable.
   */
  private static Optional<Duration> keptFor(
      Store source, OldVersions versions, Consumer<String> doubts) throws E2dException {
    Optional<Retention> retention;
    try {
      retention = versions.retention();
    } catch (E2dException e) {
      Failures.rethrowUnless(e, ErrorCode.STORAGE_UNUSABLE);
      // If the whole store is unusable, report that error instead.
      source.find(source.newest());
      doubts.accept("it is not known whether the store has kept all versions: " + e.getMessage());
      return Optional.empty();
    }
    if (retention.isEmpty()) {
      throw refused(source, "the bucket has no versioning, so it has no earlier state");
    }
    return retention.get().age();
  }

  /**
   * Builds the view of the store at the given time. It omits the heartbeats for standby clusters,
   * which account for most versions. It includes the failover record (succession.json), which keeps
   * a previous primary from accepting writes.
   */
  private static PastStore past(Store source, OldVersions versions, Instant time)
      throws E2dException {
    BackupObjectNames names = new BackupObjectNames(source.newest());
    PastStore past = new PastStore(source, versions, time);
    for (String prefix :
        List.of(
            names.folder(),
            names.changes(),
            names.files(),
            names.newest() + ".leases/",
            names.newest() + ".standby/succession.json")) {
      past.add(prefix);
    }
    return past;
  }

  /**
   * Requires at least one readable backup, and checks the encryption key. A missing permission is
   * thus reported once, instead of for each object.
   */
  private void requireReadableBackup(PastStore past, Listing listing) throws E2dException {
    List<E2dException> failures = new ArrayList<>();
    for (Entry backup : listing.bestFirst()) {
      try {
        reader.requireKey(past, backup);
        past.read(backup.object(), 0).close();
        return;
      } catch (IOException e) {
        throw Failures.of(OPERATION, past.url(backup.object()), e);
      } catch (E2dException e) {
        Failures.rethrowUnless(Restore.askingForKeyFlag(e), ErrorCode.STORAGE_UNUSABLE);
        failures.add(e);
      }
    }
    throw Failures.about(
        ErrorCode.STORAGE_UNUSABLE,
        OPERATION,
        past.url(past.newest()),
        "no backup can be read, so nothing was copied. Fix at least the first of these errors, and repeat the command: "
            + failures.stream()
                .limit(ERRORS_SHOWN)
                .map(E2dException::getMessage)
                .collect(Collectors.joining(". ")));
  }

  private static E2dException nothing(PastStore past, Instant time, Optional<String> expiry) {
    if (past.oldest().isEmpty()) {
      return refused(past, "has no e2d backups and no old versions of them; check the URL");
    }
    return refused(
        past,
        "no backup is left from before %s, because %s; the oldest version dates from %s"
            .formatted(
                HumanText.time(time),
                expiry.orElse("its versions have expired or were deleted, or it had none yet"),
                HumanText.time(past.oldest().get())));
  }

  static E2dException refused(Store store, String why) {
    String url = store.url(store.newest());
    return Failures.about(ErrorCode.PRECONDITION_FAILED, OPERATION, url, why);
  }
}
