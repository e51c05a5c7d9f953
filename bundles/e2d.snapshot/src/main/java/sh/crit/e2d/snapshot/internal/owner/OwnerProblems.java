package sh.crit.e2d.snapshot.internal.owner;

import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.StoreStanding;
import sh.crit.e2d.api.service.BackupProblems;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.delta.Points;
import sh.crit.e2d.spi.owner.Party;

/** Tells the operator what it means that a cluster is not the undisputed owner of its store. */
record OwnerProblems(String url, HistoryWitness witness, Points points) {
  private static final String ORDER =
      "; to let restores use this cluster as it is now: e2d snapshot --replace-newer";

  /** Returns the line for a cluster that does not continue what is stored under its ID. */
  String rolledBack(Catalog catalog, Listing listing, Party own) throws E2dException {
    String restore =
        witness.restoreCommand(points.lastState(catalog, listing, listing.head().orElseThrow()));
    return BackupProblems.OWNERSHIP
        + "cluster %s has lost its data or gone back, or is another one with that ID, so restores from %s keep using what was stored before; to return to that: %s%s"
            .formatted(own.cluster(), url, restore, ORDER);
  }

  String undecided(StoreStanding standing) {
    return BackupProblems.OWNERSHIP
        + "this cluster cannot find out whether %s still runs elsewhere, so its backups are kept apart; check that %s has free space and that e2d runs on all members%s"
            .formatted(standing.owner(), url, ORDER);
  }

  String cloned() {
    return BackupProblems.OWNERSHIP
        + "this cluster is a clone of the one that owns %s, so its backups are kept apart, and no automatic restore uses them; give it another snapshot.file%s"
            .formatted(url, ORDER);
  }

  /** Returns the line for any other cluster that serves; empty if all is well. */
  String of(StoreStanding standing, Party own) {

    if (standing.verdict() == StoreStanding.Verdict.APART) {
      return BackupProblems.OWNERSHIP
          + "%s belongs to %s, so the backups of this cluster, %s, are kept apart, and no restore uses them by itself. If this cluster has lost its data, restore it; if both run, give one of them another snapshot.file%s"
              .formatted(url, standing.owner(), own.cluster(), ORDER);
    }
    return standing.rival().isEmpty()
        ? ""
        : BackupProblems.OWNERSHIP
            + "%s belongs to this cluster, but %s runs with it too; stop one of them, or give it another snapshot.file. This ends within two minutes after that"
                .formatted(url, standing.rival());
  }
}
