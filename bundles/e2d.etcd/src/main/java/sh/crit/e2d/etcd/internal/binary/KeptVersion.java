package sh.crit.e2d.etcd.internal.binary;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.bbolt.BucketEraser;
import sh.crit.e2d.common.bbolt.ClusterVersion;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.internal.etcd.data.Lineage;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Records which etcd version is to start on restored data, so that a cluster that was upgraded
 * after the backup keeps its later version. The version is stored in a separate file in the member
 * directory, so to etcd that start is an ordinary upgrade. If the initial members choose different
 * versions, they simply form a mixed-version cluster.
 */
public final class KeptVersion {

  private KeptVersion() {}

  private static Path file(NodeFiles data) {
    return data.member().resolve("etcd.version");
  }

  /** Returns the etcd version that this node started last, on any data; empty if unknown. */
  public static String ofLastStart(NodeFiles files) {
    return LaunchRecord.last(files.etcdLaunch())
        .map(last -> last.binary().version().text())
        .orElse("");
  }

  /**
   * Records the version for restored data on which no etcd has started yet. Does nothing if the
   * data already has that minor version or a later one.
   */
  public static void write(NodeFiles data, String version) throws E2dException {
    String own = ClusterVersion.of(data.database());
    if (version.isEmpty() || !(own.isEmpty() || Lineage.isLaterLine(version, own))) {
      return;
    }
    try {
      // Erase the cluster version in the database if the upgrade skips a minor version. etcd raises
      // a stored version by only one minor version, but recomputes a missing one.
      if (!Lineage.isDowngrade(own, List.of(version))) {
        BucketEraser.empty(data.database(), "cluster");
        DurableFile.sync(data.database());
      }
      DurableFile.replace(file(data), version + "\n");
    } catch (IOException | CorruptDataException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "etcd.restore",
          data.member().toString(),
          "etcd's version cannot be recorded in " + data.member() + ": " + e.getMessage(),
          e);
    }
  }

  /** Returns the recorded version, or the database's own if that is later or none is recorded. */
  static String orOwn(NodeFiles data) {
    String own = ClusterVersion.of(data.database());
    try {
      String noted = Files.readString(file(data)).strip();
      return Lineage.isLaterLine(own, noted) ? own : noted;
    } catch (IOException e) {
      return own;
    }
  }

  /** Deletes the recorded version, because an operation may downgrade the data. */
  static void forget(NodeFiles data) throws IOException {
    Files.deleteIfExists(file(data));
  }
}
