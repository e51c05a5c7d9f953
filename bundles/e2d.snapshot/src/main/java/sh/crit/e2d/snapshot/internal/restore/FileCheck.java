package sh.crit.e2d.snapshot.internal.restore;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.ControlPlanes.Verification;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.controlplane.ControlPlaneBackups;
import sh.crit.e2d.snapshot.internal.incremental.replay.Point;

/**
 * The part of a restore test that checks the backed-up Kubernetes control plane files. A failure is
 * reported last, so that it neither hides damage to the etcd backup nor counts as such damage.
 */
final class FileCheck {
  private final ControlPlaneBackups controlPlane;
  private final Point tested;
  private Optional<Verification> result = Optional.empty();

  FileCheck(ControlPlaneBackups controlPlane, Point tested) {
    this.controlPlane = controlPlane;
    this.tested = tested;
  }

  /**
   * Tests the control plane files against a fetched database. Does nothing if the database holds
   * only the full backup, while the tested state also includes incremental backups.
   */
  void inspect(Catalog catalog, Point fetched, Path database) throws E2dException {
    if (fetched.replays() || !tested.replays()) {
      result = Optional.of(controlPlane.test(catalog, tested, database));
    }
  }

  /** Throws if the check has failed, and otherwise returns its notes for the operator. */
  List<String> requirePassed() throws E2dException {
    Verification found = result.orElseThrow();
    if (!found.failures().isEmpty()) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          "snapshot.drill",
          tested.id(),
          "etcd's data can be restored, but " + String.join("; ", found.failures()));
    }
    return found.notes();
  }
}
