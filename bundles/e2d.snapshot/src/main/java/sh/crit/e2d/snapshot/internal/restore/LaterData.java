package sh.crit.e2d.snapshot.internal.restore;

import java.time.Instant;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.ownership.record.OwnerRecord;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.config.StoreSlot;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chain;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.replay.Point;
import sh.crit.e2d.snapshot.internal.incremental.replay.Points;
import sh.crit.e2d.snapshot.internal.owner.OwnerObject;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * Looks for data of the same cluster that is later than the history, which restores use: in a store
 * to which the cluster has moved, or in its diverged backups.
 *
 * @param key the configuration key that names the store
 * @param slot empty for another cluster's store, which is only read
 */
record LaterData(Points points, ChunkStore chunks, String key, Optional<StoreSlot> slot) {
  /** Returns the question to the operator if an automatic restore would pass over such data. */
  Optional<String> question(Catalog catalog, Listing listing, Point newest) throws E2dException {
    Optional<OwnerRecord.History> history = listing.history();
    if (history.isEmpty()) {
      return Optional.empty();
    }
    OwnerRecord record = OwnerRecord.inForce(new OwnerObject(chunks).read(catalog), history.get());
    if (!record.movedTo().isEmpty()) {
      return Optional.of(afterMove(record, newest));
    }
    Optional<String> rollback = afterRollback(catalog, listing, history.get(), newest);
    return Stream.concat(
            slot
                .filter(own -> !own.partner().isNamedIn(record))
                .map(any -> ofOtherPair(catalog, record, newest))
                .stream(),
            rollback.stream())
        .reduce((one, other) -> one + ". Also, " + other);
  }

  private String ofOtherPair(Catalog catalog, OwnerRecord record, Point newest) {
    String partners =
        String.join(" and ", new TreeSet<>(record.partners().values())).replaceAll("\\p{C}", "?");
    return ("%s has the backups of %s, which had %s, unlike these nodes. If they are for another cluster, give them another %s;"
            + " if that cluster is lost, restore it from this store: e2d restore %s")
        .formatted(
            catalog.url(),
            record.owner().describe(),
            partners.isEmpty() ? "no other store" : "its other store at " + partners,
            key,
            newest.id());
  }

  private String afterMove(OwnerRecord record, Point newest) {
    if (slot.filter(StoreSlot::isSecond).isPresent()) {
      return "the cluster no longer used this %s, so its backups are outdated; set that key as the cluster had it last; to restore the outdated data anyway: e2d restore %s"
          .formatted(key, newest.id());
    }
    String text =
        record.usedSinceMove()
            ? "some members have moved their backups to %1$s, and others have gone on here, so either store may have the latest data. This one reaches revision %4$d, and e2d snapshot drill --url %1$s shows the revision there; to restore from there, set %2$s to that URL on all nodes; to restore from here: e2d restore %3$s"
            : "the cluster has moved its backups to %1$s, so those here are outdated; to restore the latest data, set %2$s to that URL on all nodes; to restore the outdated data anyway: e2d restore %3$s";
    return text.formatted(record.movedTo(), key, newest.id(), newest.revision());
  }

  private Optional<String> afterRollback(
      Catalog catalog, Listing listing, OwnerRecord.History history, Point newest)
      throws E2dException {
    Optional<Entry> diverged =
        listing
            .with(
                listing.entries().stream()
                    .filter(e -> hasOwnersWrites(e.origin(), history))
                    .toList())
            .best();
    if (diverged.isEmpty()) {
      return Optional.empty();
    }
    Chain later = changesAfter(catalog, listing, diverged.get());
    if (isEarlier(catalog, later, newest.chain())) {
      return Optional.empty();
    }
    return Optional.of(
        ("the cluster was rolled back after backup %s, and then went on serving, so each history has writes that the other lacks;"
                + " to restore the latest data, of %s: e2d restore %s; to restore the data from before the rollback, of %s: e2d restore %1$s")
            .formatted(
                newest.id(),
                HumanText.time(made(later)),
                new Point(later, later.reach(), false).id(),
                HumanText.time(made(newest.chain()))));
  }

  private static boolean hasOwnersWrites(Origin backup, OwnerRecord.History history) {
    return backup.timeline().diverged()
        && backup.source().hasOwnersWrites(backup.instance(), backup.timeline().number(), history);
  }

  /** An archived incremental backup of another history must not hold up the restore. */
  private Chain changesAfter(Catalog catalog, Listing listing, Entry backup) throws E2dException {
    Chain alone = Point.of(backup).chain();
    try {
      return points.readable(catalog, listing, backup, false).orElse(alone);
    } catch (E2dException e) {
      Failures.rethrowUnless(e, ErrorCode.STORAGE_UNUSABLE);
      return alone;
    }
  }

  /**
   * Whether both the nodes' clocks and the store's say so. A machine's clock may have been reverted
   * with its disk, and the store's times change when it is copied.
   */
  private static boolean isEarlier(Catalog catalog, Chain one, Chain other) throws E2dException {
    return made(one).isBefore(made(other)) && !stored(catalog, one).isAfter(stored(catalog, other));
  }

  private static Instant made(Chain chain) {
    return chain.time(chain.reach()).orElse(chain.base().time());
  }

  private static Instant stored(Catalog catalog, Chain chain) throws E2dException {
    String last =
        chain.chunks().isEmpty() ? chain.base().object() : chain.chunks().getLast().object();
    return catalog.store().find(last).map(StoredObject::modified).orElse(chain.base().time());
  }
}
