package sh.crit.e2d.etcd.restore.internal;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.DoubleConsumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.bbolt.ClusterVersion;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.etcd.internal.binary.BinaryLocator;
import sh.crit.e2d.etcd.internal.binary.EtcdBinary;
import sh.crit.e2d.etcd.restore.internal.writer.DirectWriter;

/**
 * Opens a direct writer only if this node's etcd can run the resulting database. A restore moves
 * the cluster's data aside once the database is written, so it would otherwise find out too late
 * that no member can start on the new database.
 */
record WriterChoice(BinaryLocator etcd, FreeSpace space) {
  /**
   * Opens a writer. Returns empty if a temporary etcd must be used instead, which either serves the
   * database or reports why it cannot.
   *
   * @param directory the directory for temporary files
   * @throws E2dException ETCD_MISSING if etcd or its restore tool is missing
   */
  Optional<DirectWriter> open(
      Path database, Path directory, long quota, boolean gentle, DoubleConsumer progress)
      throws E2dException {
    EtcdBinary binary = etcd.locate(ClusterVersion.of(database));
    // Throws if etcd's tool is missing.
    RestoreTool.beside(binary);
    Optional<DirectWriter> writer =
        DirectWriter.open(database, directory, quota, space, gentle, progress);
    if (writer.isPresent()
        && StorageVersion.refuses(binary.version(), 3, writer.get().storageMinor())) {
      writer.get().close();
      return Optional.empty();
    }
    return writer;
  }
}
