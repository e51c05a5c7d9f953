package sh.crit.e2d.core.internal.restore;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.engine.step.PreChangeBackup;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Snapshots;

/** Makes a backup before a risky step, without replacing a newer backup or deleting old ones. */
public final class StoreBackup implements PreChangeBackup {
  private final BooleanSupplier configured;
  private final Supplier<Optional<Snapshots>> snapshots;

  /**
   * @param configured whether snapshot.file is currently set
   * @param snapshots the backup service; empty while no OSGi bundle provides it
   */
  public StoreBackup(BooleanSupplier configured, Supplier<Optional<Snapshots>> snapshots) {
    this.configured = configured;
    this.snapshots = snapshots;
  }

  @Override
  public boolean configured() {
    return configured.getAsBoolean();
  }

  @Override
  public Made make(Consumer<String> progress) throws E2dException {
    BackupView made = service().safeguard(progress);
    return new Made(made.id(), made.revision());
  }

  @Override
  public void storeRemains() throws E2dException {
    if (configured()) {
      service().storeRemains();
    }
  }

  private Snapshots service() throws E2dException {
    return snapshots
        .get()
        .orElseThrow(() ->
            new E2dException(
                ErrorCode.FAILED,
                "core.safeguard",
                "snapshot.file",
                "snapshot.file is configured, but no active bundle takes backups"));
  }
}
