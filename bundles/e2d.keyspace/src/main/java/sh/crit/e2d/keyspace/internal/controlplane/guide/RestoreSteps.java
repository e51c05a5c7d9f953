package sh.crit.e2d.keyspace.internal.controlplane.guide;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.spi.snapshot.ControlPlaneFiles;
import sh.crit.e2d.spi.snapshot.ControlPlanes.RestoreGuide;

/** Writes the steps that restore a control plane on a new machine. */
public final class RestoreSteps {
  private RestoreSteps() {}

  public static RestoreGuide of(
      ControlPlaneFiles files, ClusterFacts facts, Path snapshot, Path directory, Path etcdutl) {
    return new RestoreGuide(List.of("# Copy the saved files back, and restore etcd."), Map.of());
  }
}
