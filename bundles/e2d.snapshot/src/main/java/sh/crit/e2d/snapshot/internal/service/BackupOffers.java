package sh.crit.e2d.snapshot.internal.service;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.PointId;
import sh.crit.e2d.snapshot.internal.delta.Point;
import sh.crit.e2d.snapshot.internal.delta.Points;
import sh.crit.e2d.snapshot.internal.make.BackupReader;
import sh.crit.e2d.snapshot.internal.pipeline.DbDigest;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.snapshot.Backups;
import sh.crit.e2d.spi.storage.Store;

/**
 * Offers backups to core: the newest of the history, or an earlier one if that is damaged. Without
 * a history, another program's object at the published name is offered. A damaged backup is not
 * offered again until this process restarts. One with another key is, because the key must be
 * corrected: restoring an older backup instead would lose data without an order.
 */
public final class BackupOffers implements Backups {
  private static final Logger LOG = LoggerFactory.getLogger(BackupOffers.class);

  /** Room for the data directory, and for the scratch etcd that revokes expired leases. */
  private static final int SPARE = 2;

  private final KnownStore known;
  private final boolean encrypted;
  private final Pruner pruner;
  private final Fetcher fetcher;
  private final Points points;

  private final Map<String, String> unusable;
  private volatile Optional<String> withheld = Optional.empty();
  private volatile String released = "";

  BackupOffers(KnownStore known, boolean encrypted, Pruner pruner, Fetcher fetcher, Points points) {
    this.known = known;
    this.encrypted = encrypted;
    this.pruner = pruner;
    this.fetcher = fetcher;
    this.points = points;
    this.unusable = known.status().unusable();
  }

  /** The offers of another store, in which nothing is deleted. */
  BackupOffers at(KnownStore other, Points ofThatStore) {
    return new BackupOffers(other, encrypted, pruner, fetcher, ofThatStore);
  }

  @Override
  public Optional<Offer> newest() throws E2dException {
    try (Catalog catalog = known.open()) {
      return newest(catalog, catalog.look());
    }
  }

  private Optional<Offer> newest(Catalog catalog, Listing listing) throws E2dException {
    known.used().demand(catalog.store(), listing);
    // One that this node cannot use, as without its key, is missed too when it is gone.
    if (listing.entries().isEmpty()
        && listing.published().isPresent()
        && fetcher.mayBeBackup(catalog.store(), listing.published().get())) {
      known.used().remember();
    }
    List<Entry> entries = inOrder(catalog, listing);
    // An object that was replaced or deleted needs no warning.
    Set<String> there = entries.stream().map(Entry::id).collect(Collectors.toSet());
    unusable.keySet().removeIf(id -> !there.contains(PointId.parse(id).id()));
    if (listing.nothing()) {
      return Optional.empty();
    }
    List<String> reasons = new ArrayList<>();
    for (Entry entry : entries) {
      String reason = unusable.get(entry.id());
      if (reason == null) {
        requireEncrypted(catalog, entry);
        Point furthest = points.furthest(catalog, listing, entry);
        return Optional.of(offer(unusable.containsKey(furthest.id()) ? Point.of(entry) : furthest));
      }
      reasons.add(reason);
    }
    reasons.addAll(listing.broken());
    throw new E2dException(
        ErrorCode.SNAPSHOT_DAMAGED,
        "snapshot.newest",
        known.url(),
        known.url()
            + ": has backups, but none of them can be used: "
            + (reasons.isEmpty() ? "one was never completed" : reasons.get(0)));
  }

  private static List<Entry> inOrder(Catalog catalog, Listing listing) throws E2dException {
    return listing.entries().isEmpty() && listing.published().isPresent()
        ? List.of(catalog.lasting(listing.published().get()))
        : listing.bestFirst();
  }

  /**
   * Refuses plain backups if encryption is configured: anybody who can write to the store could
   * choose the cluster's content with one.
   */
  private void requireEncrypted(Catalog catalog, Entry entry) throws E2dException {
    boolean needed = encrypted && !entry.id().equals(released);
    boolean lacks = needed && BackupReader.look(catalog.store(), entry).seal().isEmpty();
    withheld = lacks ? Optional.of(entry.id()) : Optional.empty();
    if (lacks) {
      String url = catalog.store().url(entry.object());
      throw new E2dException(
          ErrorCode.BAD_CONFIGURATION,
          "snapshot.newest",
          url,
          url
              + ": is not encrypted, but snapshot.encryption is enabled: anybody who can write"
              + " there may have made it. If it is yours, run on each node: e2d restore "
              + entry.id());
    }
  }

  @Override
  public Optional<String> withheld() {
    return withheld;
  }

  @Override
  public void release(String id) {
    released = id;
  }

  private static Offer offer(Point point) {
    Entry base = point.chain().base();
    return new Offer(
        point.id(),
        point.revision(),
        base.time(),
        base.verified().isPresent(),
        base.origin().clusterId(),
        point.chain().position().term(),
        point.chain().position().index());
  }

  @Override
  public Fetched fetch(String id, Path to) throws E2dException {
    PointId wanted = PointId.parse(id);
    pruner.reserve(wanted.id());
    try (Catalog catalog = known.open()) {
      return fetch(catalog, wanted, to);
    } catch (E2dException e) {
      if (Failures.isDamage(e)) {
        LOG.error("backup {} is not used from now on: {}", id, e.getMessage());
        unusable.put(id, e.getMessage());
      } else if (e.code() == ErrorCode.NOT_FOUND) {
        // Another program's backup is identified by its bytes, which may have been read wrongly.
        known.cache().forgetPublished();
      }
      throw e;
    }
  }

  private Fetched fetch(Catalog catalog, PointId wanted, Path to) throws E2dException {
    Listing listing = catalog.look();
    Entry base = catalog.find(listing, wanted.id());
    Point point = points.at(catalog, listing, base, wanted);
    try {
      return read(catalog.store(), point, to);
    } catch (E2dException e) {
      // Damage at the beginning can look like another key, or like a file that is not a backup.
      boolean mayBeDamage = Failures.isDamage(e) || e.code() == ErrorCode.WRONG_KEY;
      if (!mayBeDamage || !hasCopy(listing, base)) {
        throw e;
      }
      LOG.error("{}; trying its published copy", e.getMessage());
      return read(catalog.store(), point.withBaseAt(catalog.names().newest()), to);
    }
  }

  /** Whether there may be a published copy. Its SHA-256 is checked when it is read. */
  private static boolean hasCopy(Listing listing, Entry entry) {
    return entry.isDescribed()
        && listing.published().filter(o -> o.size() == entry.stored().bytes()).isPresent();
  }

  private Fetched read(Store store, Point point, Path to) throws E2dException {
    Consumer<String> progress = line -> LOG.info("restore: {}", line);
    DbDigest database = fetcher.fetch(store, point, to, SPARE, true, progress).database();
    Optional<E2dException> broken = point.chain().broken();
    if (broken.isPresent() && point.revision() >= point.chain().reach()) {
      String lost = "changes after revision %d cannot be restored: %s";
      known.status().happened(lost.formatted(point.revision(), broken.get().getMessage()));
    }
    Optional<Instant> asOf = point.chain().time(point.revision());
    return new Fetched(database.proven(), database.restoredBytes(), asOf);
  }

  @Override
  public void probe(String id, Path to) throws E2dException {
    PointId wanted = PointId.parse(id);
    try (Catalog catalog = known.open()) {
      Listing listing = catalog.look();
      // Whether the bytes match the ID is only known when all of them have been read.
      boolean foreign =
          BackupObjectNames.isForeign(id)
              && listing.entries().isEmpty()
              && listing.published().isPresent();
      Entry base = catalog.find(listing, foreign ? BackupObjectNames.FOREIGN_ID : wanted.id());
      boolean replays = wanted.revision().isPresent();
      if (replays && base.isForeign()) {
        throw catalog.missing(id);
      }
      fetcher.probe(catalog.store(), base, replays, to, SPARE);
    }
    pruner.reserve(wanted.id());
  }

  @Override
  public void reject(String id, String reason) {
    LOG.error("backup {} is not used from now on: {}", id, reason);
    unusable.put(id, known.url() + ": backup " + id + " cannot be used: " + reason);
  }
}
