package sh.crit.e2d.snapshot.internal.service;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.WrongTimes;
import sh.crit.e2d.snapshot.internal.make.BackupReader;
import sh.crit.e2d.snapshot.internal.make.OtherHistory;
import sh.crit.e2d.snapshot.internal.make.WrongData;
import sh.crit.e2d.snapshot.internal.owner.StoreOwner;
import sh.crit.e2d.snapshot.internal.status.BackupStatus;
import sh.crit.e2d.snapshot.internal.status.BackupStatus.Topic;
import sh.crit.e2d.snapshot.internal.status.Views;
import sh.crit.e2d.snapshot.internal.store.KnownStore;
import sh.crit.e2d.spi.storage.StoredObject;

/** Reads the backup store and updates the backup status from it. Thread-safe. */
public record StoreSurvey(
    KnownStore known,
    BackupReader reader,
    StoreOwner owner,
    OtherHistory others,
    StoreOwner.Marker marker) {

  List<BackupView> list() throws E2dException {
    try (Catalog catalog = known.open()) {
      Listing listing = catalog.listing();
      Optional<BackupView> foreign = foreign(catalog, listing);
      updateStatus(catalog, listing, foreign);
      Function<Entry, Optional<String>> locked = reader.keyProblems();
      return Stream.concat(
              foreign.stream(),
              listing.entries().stream()
                  .map(entry ->
                      Views.withProblem(
                          Views.listed(catalog.store(), listing, entry), locked.apply(entry))))
          .toList();
    }
  }

  /** Reads the store and updates the status. A failure is recorded in the status too. */
  Listing refresh() throws E2dException {
    try (Catalog catalog = known.open()) {
      return refresh(catalog);
    } catch (E2dException e) {
      known.status().recordResult(Topic.READING, e.getMessage());
      throw e;
    }
  }

  public Listing refresh(Catalog catalog) throws E2dException {
    Listing listing = catalog.listing();
    updateStatus(catalog, listing, foreign(catalog, listing));
    return listing;
  }

  /**
   * Describes the object that another tool has stored under the name in snapshot.file, if there is
   * one. If the object cannot be restored, the description includes the reason.
   */
  private Optional<BackupView> foreign(Catalog catalog, Listing listing) throws E2dException {
    Optional<StoredObject> object = catalog.foreign(listing);
    if (object.isEmpty()) {
      return Optional.empty();
    }
    Entry published = Entry.foreign(BackupObjectNames.FOREIGN_ID, object.get());
    Optional<E2dException> flaw = reader.peek(catalog.store(), published.object());
    boolean backup = flaw.filter(e -> e.code() == ErrorCode.SNAPSHOT_UNSUPPORTED).isEmpty();
    Entry described = published.failed(flaw.map(E2dException::getMessage).orElse(""));
    return Optional.of(
        backup
            ? Views.of(catalog.store(), BackupReader.inspect(catalog.store(), described))
            : Views.ofFile(catalog.store(), described));
  }

  private void updateStatus(Catalog catalog, Listing listing, Optional<BackupView> foreign) {
    BackupStatus status = known.status();
    Instant now = known.clock().instant();
    List<String> problems = new ArrayList<>(listing.broken());
    Function<Entry, Optional<String>> locked = reader.keyProblems();
    // An empty compression field identifies a file that is not a backup.
    Optional<BackupView> file = foreign.filter(view -> view.compression().isEmpty());
    file.map(BackupView::problem).ifPresent(problems::add);
    if (foreign.isPresent() && file.isEmpty()) {
      known.used().remember();
    }
    known.used().detectLoss(listing).ifPresent(problems::add);
    listing
        .best()
        .flatMap(e -> e.newerVersion().map(why -> catalog.store().url(e.object()) + " " + why))
        .ifPresent(problems::add);
    owner.saw(listing);
    if (!status.has(Topic.OWNERSHIP)) {
      // Look for backups of other clusters. A cluster that is not listed in the store's ownership
      // record can be detected only this way.
      listing.shared(now).ifPresent(text -> problems.add(known.url() + text));
      others.warning(catalog, listing).ifPresent(problems::add);
    }
    status.recordDoubts(
        WrongData.problem(listing, marker, now).orElse(""),
        listing.best().filter(Entry::hasSuspectChanges).isPresent());
    status.recordListing(
        listing
            .best()
            .map(entry -> Views.withProblem(Views.of(catalog.store(), entry), locked.apply(entry)))
            .or(() -> foreign.filter(view -> file.isEmpty()))
            .orElse(null),
        provenTime(listing, locked, now),
        problems);
  }

  private static Optional<Instant> provenTime(
      Listing listing, Function<Entry, Optional<String>> locked, Instant now) {
    return listing.entries().stream()
        .filter(entry -> entry.verified().isPresent() && locked.apply(entry).isEmpty())
        .filter(entry -> !listing.viewpoint().isOthersDiverged(entry))
        .map(Entry::time)
        .filter(time -> !WrongTimes.isAhead(time, now))
        .max(Comparator.naturalOrder());
  }
}
