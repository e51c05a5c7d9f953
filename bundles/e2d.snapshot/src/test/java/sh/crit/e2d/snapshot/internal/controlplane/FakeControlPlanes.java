package sh.crit.e2d.snapshot.internal.controlplane;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.snapshot.ControlPlaneFiles;
import sh.crit.e2d.internal.snapshot.ControlPlanes;

/** A control plane whose data needs one key in one file. */
final class FakeControlPlanes implements ControlPlanes, ControlPlanes.Inspection {
  static final String KEYS = "etc/kubernetes/keys";
  static final String STEP = "etcdutl  snapshot restore" + " --flag".repeat(30);

  final SortedMap<String, Bytes> files = new TreeMap<>(Map.of(KEYS, Bytes.of("key1")));
  String needed = "key1";
  boolean kubernetes = true;
  boolean unreadable;
  Runnable onCollect = () -> {};

  @Override
  public ControlPlaneFiles collect(String node, String of, List<Path> extraPaths) {
    onCollect.run();
    return new ControlPlaneFiles(of, node, files, List.of());
  }

  @Override
  public ControlPlanes.Inspection inspect(Path database) throws E2dException {
    assertTrue(Files.exists(database));
    if (unreadable) {
      throw new E2dException(ErrorCode.SNAPSHOT_DAMAGED, "inspect", "", "unknown page");
    }
    return this;
  }

  @Override
  public boolean isKubernetes() {
    return kubernetes;
  }

  @Override
  public ControlPlanes.Verification verify(ControlPlaneFiles saved) {
    byte[] keys = saved.files().getOrDefault(KEYS, Bytes.of("")).toArray();
    boolean fits = new String(keys, StandardCharsets.UTF_8).contains(needed);
    return new ControlPlanes.Verification(
        fits ? List.of() : List.of(needed + " is missing"), List.of());
  }

  @Override
  public ControlPlanes.RestoreGuide guide(
      ControlPlaneFiles saved, Path snapshot, Path directory, Path etcdutl) {
    return new ControlPlanes.RestoreGuide(List.of(STEP), Map.of("kubeadm.yaml", "kind: x"));
  }
}
