package sh.crit.e2d.snapshot.internal.owner;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.ownership.record.OwnerRecord;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.catalog.Viewpoint;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.replay.Points;

/**
 * Prevents an export command that specifies no backup from exporting another cluster's data.
 * Thread-safe.
 */
public record ExportOwner(HistoryInspector inspector, ChunkStore chunks, Points points) {
  /**
   * Refuses the export if the backups that restores use do not belong to this node's cluster, and
   * never did.
   */
  public void requireOwn(Catalog catalog, Listing listing, Optional<Origin> running)
      throws E2dException {
    Optional<String> own = inspector.otherCluster(listing, running);
    if (own.isEmpty()) {
      return;
    }
    Entry head = listing.head().orElseThrow();
    Optional<Entry> diverged =
        listing
            .seenFrom(
                new Viewpoint(
                    head.origin().clusterId(), catalog.viewpoint().members(), true, false))
            .headOf(HexId.parse(own.get()));
    throw new E2dException(
        ErrorCode.PRECONDITION_FAILED,
        "snapshot.export",
        catalog.url(),
        "%s belongs to %s, %s. But this configuration may be for %s; %sspecify %s for the owner's newest state. With --url, you always get the owner's data"
            .formatted(
                catalog.url(),
                head.origin().instance().describe(),
                head.origin().timeline().follows() == HexId.parse(own.get())
                    ? "which was restored from this cluster's data, perhaps as a test"
                    : "whose data restores use",
                own.get().equals(head.origin().instance().cluster())
                    ? "an etcd with that ID that is a clone, has lost its data or was rolled back"
                    : "cluster " + own.get(),
                diverged.isEmpty()
                    ? ""
                    : "specify %s for that cluster's newest state, or "
                        .formatted(points.lastState(catalog, listing, diverged.get())),
                points.lastState(catalog, listing, head)));
  }

  /** Returns notes for the operator on diverged or skipped backups, and on what was not checked. */
  public List<String> notes(Listing listing, Entry base, boolean named) {
    List<String> notes = new ArrayList<>();
    if (base.origin().timeline().diverged()) {
      notes.add(
          "this backup is marked as diverged, because its cluster had lost data or did not own the store");
    } else if (!named
        && listing.entries().stream()
            .anyMatch(e -> e.origin().timeline().diverged() && e.time().isAfter(base.time()))) {
      notes.add(
          "later backups were skipped, because their cluster had lost data or did not own the store");
    }
    if (!named && inspector.isUnidentified()) {
      notes.add(
          "e2d cannot determine which cluster this configuration is for, so check the one above");
    }
    return notes;
  }

  /**
   * Whether the newest timeline (sequence of backups) may have been started by a build before
   * 1.0.0. Those builds did not check which cluster owns the store.
   */
  public boolean isUnclaimed(Catalog catalog, Listing listing) throws E2dException {
    Optional<OwnerRecord> stored = new OwnerObject(chunks).read(catalog);
    return listing
        .history()
        .filter(
            history -> OwnerRecord.inForce(stored, history).reason() != OwnerRecord.Reason.TIMELINE)
        .isEmpty();
  }
}
