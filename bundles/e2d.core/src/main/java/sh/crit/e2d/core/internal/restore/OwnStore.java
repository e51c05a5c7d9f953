package sh.crit.e2d.core.internal.restore;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.RestoreTerms.Replay;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.RestoreView.Phase;

/** Fetches a database from this node's own store, by the rules that its founders have agreed on. */
record OwnStore(
    Supplier<Optional<Backups>> backups,
    RunningRestores running,
    EtcdRestore etcd,
    Supplier<List<NodeInfo>> heard)
    implements SharedDatabase.Source {
  private static final Logger LOG = LoggerFactory.getLogger(OwnStore.class);

  @Override
  public Backups.Fetched fetch(String backup, Path to, Replay replay) throws E2dException {
    if (replay == Replay.EVERYTHING) {
      LOG.info(
          "an initial member runs an earlier version of e2d, so"
              + " all leases and revisions of {} are kept",
          backup);
    }
    Backups store = backups.get().orElseThrow(StoreRestorer::notStarted);
    return running.follow(
        backup,
        Phase.APPLYING,
        progress ->
            switch (replay) {
              case EVERYTHING -> store.fetchEverything(backup, to, progress);
              case FIRST_TTL -> store.fetchWithFirstTtls(backup, to, progress);
              case LATEST_TTL, UNDECIDED -> store.fetch(backup, to, progress);
            });
  }

  @Override
  public Replay replay(Ballot ballot) {
    return TermsDecider.replay(ballot, heard.get());
  }

  @Override
  public String storageVersion(Path database) throws E2dException {
    return etcd.storageVersion(database);
  }
}
