package sh.crit.e2d.common.bbolt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Reads the cluster version from etcd's database. It is the lowest version among the members. */
public final class ClusterVersion {
  /** The placeholder version that etcd stores until it has contacted all initial members. */
  public static final String UNDECIDED = "3.0.0";

  private ClusterVersion() {}

  /** Returns an empty string if the database has no version or cannot be read. */
  public static String of(Path database) {
    try (BoltFile file = BoltFile.open(database)) {
      Optional<BoltBucket> cluster = file.root().bucket("cluster");
      return cluster.isEmpty()
          ? ""
          : new String(cluster.get().get("clusterVersion").orElse(new byte[0]), UTF_8);
    } catch (IOException | CorruptDataException e) {
      return "";
    }
  }
}
