package sh.crit.e2d.internal.files;

import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.node.EffectiveConfiguration;

/**
 * Opens recovery bundles (encrypted files with a backup, the configuration and the certificates)
 * without a running node. Found by {@link java.util.ServiceLoader}.
 *
 * <p><b>Threading.</b> May be called from any thread; calls block. <b>Errors.</b> {@link
 * E2dException}: WRONG_KEY for a wrong passphrase, SNAPSHOT_DAMAGED for a damaged bundle,
 * SNAPSHOT_UNSUPPORTED for other files and newer formats, STORAGE_UNUSABLE for disk errors.
 */
public interface RecoveryFiles {
  /** The file name that completes the URL of the backup store that {@link #unpack} writes. */
  String STORE_NAME = "etcd.snapshot";

  /**
   * The description of a recovery bundle. Times are ISO-8601 in UTC.
   *
   * @param format the version of the format
   * @param time when the bundle was made
   * @param node the node that made the bundle
   * @param clusterId the cluster ID in hexadecimal
   * @param backup the ID of the backup in the bundle
   * @param backupTime when the backup was made
   * @param revision the minimum revision that the backup and its incremental backups reach; 0 if
   *     unknown
   * @param databaseSize the size of the backup's database in bytes
   * @param versions the versions of {@code e2d}, {@code etcd} and {@code java}
   * @param plugins the versions of the files in {@code plugins/}, by file name
   */
  record Description(
      int format,
      String time,
      String node,
      String clusterId,
      String backup,
      String backupTime,
      long revision,
      long databaseSize,
      Map<String, String> versions,
      Map<String, String> plugins) {
    public Description {
      versions = Collections.unmodifiableMap(new TreeMap<>(versions));
      plugins = Collections.unmodifiableMap(new TreeMap<>(plugins));
    }
  }

  /**
   * Everything in a recovery bundle except its backup.
   *
   * @param configuration the YAML from {@link EffectiveConfiguration.Export#document}
   * @param files certificates and private keys, by name
   * @param backupBytes the number of bytes that {@link #unpack} writes
   */
  record Contents(
      Description description, String configuration, Map<String, byte[]> files, long backupBytes) {
    public Contents {
      files = Map.copyOf(files);
    }

    /** Omits the configuration and the files, which contain secrets. */
    @Override
    public String toString() {
      return description.toString();
    }
  }

  /**
   * Reads a passphrase from a file with one line, and strips the byte order mark and line ending.
   *
   * @throws E2dException BAD_USAGE if the file cannot be read, or has no line or several
   */
  String passphrase(Path file) throws E2dException;

  /** Reads and authenticates the whole bundle, and writes nothing. */
  Contents read(Path bundle, String passphrase) throws E2dException;

  /**
   * Reads and authenticates the bundle, and writes its full and incremental backups to a directory.
   * The directory can then be used as a backup store with a {@code file} URL.
   *
   * @param directory an existing, empty directory, which the caller must delete after a failure
   */
  Contents unpack(Path bundle, String passphrase, Path directory) throws E2dException;
}
