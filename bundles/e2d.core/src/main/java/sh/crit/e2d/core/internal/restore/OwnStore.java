package sh.crit.e2d.core.internal.restore;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.RestoreTerms.Replay;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.RestoreView.Phase;

/**
 * Fetches a database from this node's own backup store, and replays incremental backups in the way
 * that the restored cluster's initial members have agreed on.
 */
record OwnStore(Supplier<Optional<Backups>> backups, RunningRestores running, EtcdRestore etcd)
    implements SharedDatabase.Source {

  @Override
  public Backups.Fetched fetch(String backup, Path to, Replay replay) throws E2dException {
    Backups store = backups.get().orElseThrow(StoreRestorer::notStarted);
    return running.follow(
        backup,
        Phase.APPLYING,
        progress ->
            switch (replay) {
              case FIRST_TTL -> store.fetchWithFirstTtls(backup, to, progress);
              case LATEST_TTL, UNDECIDED -> store.fetch(backup, to, progress);
            });
  }

  @Override
  public String storageVersion(Path database) throws E2dException {
    return etcd.storageVersion(database);
  }
}
