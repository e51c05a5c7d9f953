package sh.crit.e2d.snapshot.internal.owner;

import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.incremental.replay.Points;

/**
 * Builds the operator's warnings for a cluster that is not the undisputed owner of its backup
 * store.
 */
record OwnerProblems(String url, HistoryInspector inspector, Points points) {
  private static final String TAKE_OVER =
      "; to replace the stored history with this cluster's data: e2d snapshot --replace-newer";

  /** Returns the warning for a cluster whose data does not continue the backups with its ID. */
  String rolledBack(Catalog catalog, Listing listing, ClusterInstance own) throws E2dException {
    String restore =
        inspector.restoreCommand(points.lastState(catalog, listing, listing.head().orElseThrow()));
    return line(
        "cluster %s has lost its data, was rolled back, or is another cluster with the same ID, so its new backups are not restored automatically. To restore the earlier data: %s"
                .formatted(own.cluster(), restore)
            + TAKE_OVER);
  }

  String undecided(Ownership ownership) {
    return line(
        "this cluster cannot determine whether %s still runs elsewhere, so its backups are marked as diverged. Check that the store has free space and that e2d runs on all members"
                .formatted(ownership.owner())
            + TAKE_OVER);
  }

  String ofOtherPair(Ownership ownership) {
    return "snapshot.secondary gets no backups, because it belongs to %s, which has another snapshot.file. Set it to a store of this cluster's own, or to off. Only if that cluster is gone, take its store: e2d snapshot --replace-newer (store %s)"
        .formatted(ownership.owner(), url);
  }

  String cloned() {
    return line(
        "this cluster is a clone of the store's owner, so its backups are marked as diverged, and no automatic restore uses them. Give it another snapshot.file. Only if restores should use this cluster, take over the store: e2d snapshot --replace-newer");
  }

  /** Returns the warning if another cluster owns or also uses the store; otherwise empty. */
  String of(Ownership ownership, ClusterInstance own) {
    if (ownership.verdict() == Ownership.Verdict.APART) {
      return line(
          "it belongs to %s, so the backups of this cluster, %s, are marked as diverged, and no automatic restore uses them. If this cluster has lost its data, restore it. If both clusters are running, give one of them another snapshot.file"
                  .formatted(ownership.owner(), own.cluster())
              + TAKE_OVER);
    }
    return ownership
        .rival()
        .map(rival ->
            line(
                "it belongs to this cluster, but %s also uses it%s. Stop one of them, or give it another snapshot.file. This warning then clears within two minutes"
                    .formatted(
                        rival.describe(),
                        rival.cluster().equals(own.cluster())
                            ? ", and may be a clone of this one"
                            : "")))
        .orElse("");
  }

  /** Formats a warning. The URL comes last, because alerts truncate long lines. */
  private String line(String text) {
    return "the store holds two histories: " + text + " (store " + url + ")";
  }
}
