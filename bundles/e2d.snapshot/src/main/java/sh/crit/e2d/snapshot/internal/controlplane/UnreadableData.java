package sh.crit.e2d.snapshot.internal.controlplane;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.internal.snapshot.ControlPlaneFiles;
import sh.crit.e2d.internal.snapshot.ControlPlanes.Inspection;
import sh.crit.e2d.internal.snapshot.ControlPlanes.RestoreGuide;
import sh.crit.e2d.internal.snapshot.ControlPlanes.Verification;

/**
 * The result when etcd's data cannot be inspected. It lets an export still write the control
 * plane's files.
 */
record UnreadableData(String reason) implements Inspection {
  @Override
  public boolean isKubernetes() {
    return false;
  }

  @Override
  public Verification verify(ControlPlaneFiles files) {
    return new Verification(List.of("the data cannot be inspected: " + reason), List.of());
  }

  @Override
  public RestoreGuide guide(ControlPlaneFiles files, Path snapshot, Path directory, Path etcdutl) {
    return new RestoreGuide(
        List.of("# No steps are known, because the data cannot be inspected."), Map.of());
  }
}
