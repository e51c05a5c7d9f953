package sh.crit.e2d.config.internal.machine;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import sh.crit.e2d.common.bbolt.ClusterVersion;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.internal.etcd.data.Lineage;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Checks etcd data that e2d has not managed before: compares its version with that of the etcd
 * binary that would start on it. A starting node skips this check, because it reports the same
 * problem itself and waits for the operator.
 */
record AdoptionCheck(LoadResult.Loaded loaded, EtcdBinaryCheck binaries, Problems problems) {
  void check(NodeFiles files) {
    if (Files.exists(files.etcdLaunch()) || loaded.configuration().isCompanion()) {
      return;
    }
    String data = ClusterVersion.of(files.database());
    if (data.isEmpty() || data.equals(ClusterVersion.UNDECIDED)) {
      return;
    }
    String etcd = chosenFor(data);
    if (etcd.isEmpty() || Lineage.isSameLine(etcd, data)) {
      return;
    }
    boolean upgrades = Lineage.isNextLine(etcd, data);
    problems.add(
        !upgrades,
        loaded.origin(Keys.ETCD_BINARY),
        "the data in %s is of etcd %s, and etcd %s %s; set etcd.binary to an etcd %2$s"
            .formatted(
                files.member(),
                Lineage.line(data),
                etcd,
                upgrades
                    ? "would upgrade it, so the node will wait for a confirmation"
                    : "cannot start on it"));
  }

  /**
   * Returns the version of the oldest etcd binary whose minor version is at least the data's. If
   * there is none, returns the version of the newest binary.
   */
  private String chosenFor(String data) {
    String version = "";
    for (Path binary :
        loaded.configuration().get(Keys.ETCD_BINARY).map(List::of).orElseGet(binaries::found)) {
      version = EtcdBinaryCheck.version(binary);
      if (!Lineage.isLaterLine(data, version)) {
        break;
      }
    }
    return version;
  }
}
