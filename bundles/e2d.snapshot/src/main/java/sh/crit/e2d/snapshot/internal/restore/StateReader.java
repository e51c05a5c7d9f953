package sh.crit.e2d.snapshot.internal.restore;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.Backups.Fetched;
import sh.crit.e2d.internal.snapshot.RestoreMeter;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.PointId;
import sh.crit.e2d.snapshot.internal.incremental.chain.ChainFolder;
import sh.crit.e2d.snapshot.internal.incremental.replay.Point;
import sh.crit.e2d.snapshot.internal.make.BackupReader;
import sh.crit.e2d.snapshot.internal.pipeline.DbDigest;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * Reads a state (a backup plus its later changes) for the restore of a cluster. If the backup's own
 * object is unusable, it falls back to the published copy, which is the copy of the newest backup
 * at the store's URL. Thread-safe.
 */
record StateReader(Fetcher fetcher, PlainBackups plain) {
  private static final Logger LOG = LoggerFactory.getLogger(StateReader.class);
  private static final String DELETED = "snapshot.deleted";

  /** The file to which a state is written, and the purpose for which it is fetched. */
  record Target(Path file, Fetcher.Purpose purpose, RestoreMeter progress) {}

  Fetched fetch(Catalog catalog, Listing listing, Point point, Target to) throws E2dException {
    Entry base = point.chain().base();
    try {
      return read(catalog.store(), point, to);
    } catch (E2dException e) {
      if (isOfObject(e, base) && !base.isForeign() && !mayBeDamage(e)) {
        return unserved(catalog, listing, point, to, e);
      }
      if (!mayBeDamage(e) || ReplayFailure.lastWorking(e).isPresent() || !hasCopy(listing, base)) {
        throw e;
      }
      return readCopy(catalog, point, to, e);
    }
  }

  /**
   * Whether a failure may mean damage. Damage at the beginning of an object can look like a wrong
   * encryption key, or like a file that is not a backup.
   */
  private static boolean mayBeDamage(E2dException e) {
    return Failures.isDamage(e) || e.code() == ErrorCode.WRONG_KEY;
  }

  /** Whether a failure concerns the backup's own object. */
  static boolean isOfObject(E2dException e, Entry backup) {
    return e.subject().endsWith(backup.object()) || e.getMessage().contains(backup.object() + ":");
  }

  /** Whether a failure says that a listed backup does not exist. */
  static boolean isDeleted(E2dException e) {
    return e.operation().equals(DELETED);
  }

  /** Tries the published copy after the store has failed to serve the backup's object. */
  private Fetched unserved(
      Catalog catalog, Listing listing, Point point, Target to, E2dException why)
      throws E2dException {
    Failures.rethrowUnless(why, ErrorCode.NOT_FOUND, ErrorCode.STORAGE_UNUSABLE);
    Entry base = point.chain().base();
    boolean gone =
        why.code() == ErrorCode.NOT_FOUND && catalog.store().find(base.object()).isEmpty();
    if (hasCopy(listing, base)) {
      try {
        return readCopy(catalog, point, to, why);
      } catch (E2dException e) {
        // The published object may be a copy of another backup, so its failure says nothing about
        // this backup.
        boolean ofCopy = mayBeDamage(e) || (!gone && e.code() == ErrorCode.STORAGE_UNUSABLE);
        if (!ofCopy || ReplayFailure.lastWorking(e).isPresent()) {
          throw e;
        }
      }
    }
    throw gone ? new E2dException(why.code(), DELETED, why.subject(), why.getMessage(), why) : why;
  }

  private Fetched readCopy(Catalog catalog, Point point, Target to, E2dException why)
      throws E2dException {
    LOG.error("{}; trying its published copy", why.getMessage());
    return read(catalog.store(), point.withBaseAt(catalog.names().newest()), to);
  }

  /**
   * Whether the published copy may be of this backup, judged by size. Reading checks the SHA-256.
   */
  private static boolean hasCopy(Listing listing, Entry entry) {
    return entry.isDescribed()
        && listing.published().filter(o -> o.size() == entry.stored().bytes()).isPresent();
  }

  private Fetched read(Store store, Point point, Target to) throws E2dException {
    Entry base = point.chain().base();
    // Only another tool's backup is inspected here. For an e2d backup that is known to be
    // encrypted, the reader itself refuses unencrypted content.
    Entry seen = BackupReader.inspect(store, base);
    plain.beforeReading(store, seen);
    Point state = base.isForeign() ? Point.of(seen) : point;
    DbDigest database =
        fetcher.fetch(store, state, to.file(), to.purpose(), to.progress()).database();
    Optional<Instant> asOf = point.chain().time(point.revision());
    return new Fetched(database.proven(), database.restoredBytes(), asOf);
  }

  /** Checks that a state could be fetched, reading only the beginning of its backup. */
  void probe(Catalog catalog, String id, Path to) throws E2dException {
    PointId wanted = PointId.parse(id);
    Listing listing = catalog.confirmedListing();
    // The ID of another tool's backup contains its hash. Do not check that hash, because that would
    // need a full read.
    boolean foreign =
        BackupObjectNames.isForeign(id)
            && listing.entries().isEmpty()
            && listing.published().isPresent();
    Entry base = catalog.find(listing, foreign ? BackupObjectNames.FOREIGN_ID : wanted.id());
    if (wanted.revision().isPresent() && base.isForeign()) {
      throw catalog.missing(id);
    }
    fetcher.probe(catalog.store(), base, storedChanges(catalog, wanted), to);
  }

  /** Estimates the stored size of the changes that a state needs, without reading them. */
  private static OptionalLong storedChanges(Catalog catalog, PointId state) throws E2dException {
    if (state.revision().isEmpty()) {
      return OptionalLong.empty();
    }
    long last = state.revision().getAsLong();
    return OptionalLong.of(
        ChainFolder.list(catalog, state.id()).widest().stream()
            .filter(o -> catalog.names().place(o.name()).filter(p -> p.from() <= last).isPresent())
            .mapToLong(StoredObject::size)
            .sum());
  }
}
