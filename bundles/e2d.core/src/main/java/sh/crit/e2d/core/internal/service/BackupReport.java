package sh.crit.e2d.core.internal.service;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.node.HealthChecksView;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.NodeStatusView.BackupHealth;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Snapshots;

/** Describes the state of the backups for status and health. */
public final class BackupReport {
  private final BooleanSupplier configured;
  private final Supplier<Optional<Snapshots>> snapshots;

  /**
   * @param snapshots the backup service; empty while no OSGi bundle provides it
   */
  public BackupReport(BooleanSupplier configured, Supplier<Optional<Snapshots>> snapshots) {
    this.configured = configured;
    this.snapshots = snapshots;
  }

  public Optional<NodeStatusView.SnapshotView> newest() {
    return snapshots
        .get()
        .map(Snapshots::state)
        .map(Snapshots.State::newest)
        .map(b ->
            new NodeStatusView.SnapshotView(
                b.revision(), b.time(), !b.verified().isEmpty(), changesAfter(b)));
  }

  /** Returns the health of a cluster's backups. Pass an empty ID if the cluster is unknown. */
  public BackupHealth of(String clusterId) {
    if (!configured.getAsBoolean()) {
      return BackupHealth.NOT_CONFIGURED;
    }
    return snapshots
        .get()
        .map(service -> of(clusterId, service.state()))
        .orElse(BackupHealth.PENDING);
  }

  private static BackupHealth of(String clusterId, Snapshots.State state) {
    if (!state.problem().isEmpty()) {
      return state.problem().endsWith(BackupState.FIRST_BACKUP_AWAITED)
          ? BackupHealth.PENDING
          : BackupHealth.FAILING;
    }
    return Optional.ofNullable(state.newest())
        .filter(backup -> clusterId.isEmpty() || backup.clusterId().equals(clusterId))
        .map(backup -> backup.problem().isEmpty() ? BackupHealth.OK : BackupHealth.FAILING)
        .orElse(BackupHealth.PENDING);
  }

  private long changesAfter(BackupView backup) {
    return snapshots
        .get()
        .map(Snapshots::changesRevision)
        .filter(revision -> revision > backup.revision())
        .orElse(0L);
  }

  /** Returns the result of the backup health check; empty if backups are not configured. */
  public Optional<HealthChecksView.Check> health() {
    if (!configured.getAsBoolean()) {
      return Optional.empty();
    }
    Optional<Snapshots.State> state = snapshots.get().map(Snapshots::state);
    String problem =
        state
            .map(Snapshots.State::problem)
            .orElse("snapshot.file is configured, but no active bundle takes backups");
    boolean passed = problem.isEmpty();
    return Optional.of(
        new HealthChecksView.Check(
            "backup", passed, passed ? newest(state.map(Snapshots.State::newest)) : problem));
  }

  private String newest(Optional<BackupView> backup) {
    return backup
        .map(b ->
            "last full backup at "
                + b.time()
                + (b.verified().isEmpty() ? ", not verified" : "")
                + (changesAfter(b) > 0 ? ", with incremental backups since" : ""))
        .orElse("this node knows no backup yet");
  }
}
