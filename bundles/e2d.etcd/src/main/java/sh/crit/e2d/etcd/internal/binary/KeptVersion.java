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
 * The etcd version that restored data starts with, if its cluster was upgraded after the backup.
 * The version is stored in a separate file next to the database, so to etcd that start is an
 * ordinary upgrade. If initial members choose different versions, they simply form a mixed-version
 * cluster.
 */
public final class KeptVersion {

  private KeptVersion() {}

  private static Path file(NodeFiles data) {
    return data.member().resolve("etcd.version");
  }

  /** Returns the version that was started last, on whichever data; empty if it is unknown. */
  public static String ofLastStart(NodeFiles files) {
    return LaunchRecord.last(files.etcdLaunch())
        .map(last -> last.binary().version().text())
        .orElse("");
  }

  /**
   * Records a version next to data that no etcd has started on, unless the data already has that
   * version or a later one.
   */
  public static void write(NodeFiles data, String version) throws E2dException {
    String own = ClusterVersion.of(data.database());
    if (version.isEmpty() || !(own.isEmpty() || Lineage.isLaterLine(version, own))) {
      return;
    }
    try {
      // For a step of more than one minor version, erase the cluster version: etcd raises it by
      // only one step, but determines a missing one again.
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

  /** Returns the version of the data, or the recorded one if that is later. */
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
