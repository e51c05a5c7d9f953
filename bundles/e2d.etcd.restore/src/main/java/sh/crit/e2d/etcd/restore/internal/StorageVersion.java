package sh.crit.e2d.etcd.restore.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.bbolt.BoltBucket;
import sh.crit.e2d.common.bbolt.BoltFile;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.etcd.internal.binary.BinaryLocator;
import sh.crit.e2d.etcd.internal.binary.EtcdBinary;
import sh.crit.e2d.etcd.internal.binary.EtcdVersion;

/**
 * Reads and checks the storage version of a database. etcd 3.6 and later refuse a storage version
 * that is newer than their own, although their restore tool accepts it.
 */
final class StorageVersion {
  private static final String OPERATION = "etcd.restore";

  private StorageVersion() {}

  /** Returns the storage version of a database; empty if it has none. */
  static String of(Path database) throws E2dException {
    try (BoltFile file = BoltFile.open(database)) {
      Optional<BoltBucket> meta = file.root().bucket("meta");
      Optional<byte[]> value = meta.isEmpty() ? Optional.empty() : meta.get().get("storageVersion");
      return value.map(bytes -> new String(bytes, StandardCharsets.UTF_8)).orElse("");
    } catch (CorruptDataException e) {
      throw new E2dException(
          ErrorCode.SNAPSHOT_DAMAGED, OPERATION, database.toString(), e.getMessage(), e);
    } catch (IOException e) {
      String why = database + " cannot be read: " + FileErrors.reason(e);
      throw new E2dException(ErrorCode.STORAGE_UNUSABLE, OPERATION, database.toString(), why, e);
    }
  }

  /**
   * Fails if etcd cannot run this storage version. The error does not cause a fallback to an older
   * backup, because this backup is intact.
   */
  static void requireSupported(BinaryLocator etcd, String storage) throws E2dException {
    EtcdBinary own = etcd.locate(storage);
    if (own.version().atLeast(3, 6)) {
      own.mustRun("the backup", storage);
    }
  }

  static boolean refuses(EtcdVersion etcd, int major, int minor) {
    return etcd.atLeast(3, 6) && !etcd.atLeast(major, minor);
  }
}
