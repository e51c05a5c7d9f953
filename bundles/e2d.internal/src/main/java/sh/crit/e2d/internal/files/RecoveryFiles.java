package sh.crit.e2d.internal.files;

import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.node.EffectiveConfiguration;

/**
 * Opens recovery bundles without a running node. Found by {@link java.util.ServiceLoader}.
 *
 * <p><b>Threading.</b> Any thread; blocks. <b>Errors.</b> {@link E2dException}: WRONG_KEY for the
 * passphrase, SNAPSHOT_DAMAGED, SNAPSHOT_UNSUPPORTED for other files and newer formats,
 * STORAGE_UNUSABLE for the disk.
 */
public interface RecoveryFiles {
  /** The name of the store's published object in the directory of {@link #unpack}. */
  String STORE_NAME = "etcd.snapshot";

  /**
   * The description of a bundle. Times are ISO-8601 in UTC.
   *
   * @param format the version of the format
   * @param time when the bundle was made
   * @param node which node made it
   * @param clusterId hexadecimal
   * @param backup the id of its backup
   * @param backupTime when that was made
   * @param revision what it reaches at least, with the changes; 0 if it is not known
   * @param databaseSize bytes of the backup's database
   * @param versions of {@code e2d}, {@code etcd} and {@code java}
   * @param plugins the versions of the files in {@code plugins/}, by their names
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
   * @param configuration as {@link EffectiveConfiguration.Export#document}
   * @param files certificates and keys, by name
   * @param backupBytes the number of bytes that {@link #unpack} writes
   */
  record Contents(
      Description description, String configuration, Map<String, byte[]> files, long backupBytes) {
    public Contents {
      files = Map.copyOf(files);
    }

    /** Omits the configuration and the keys. */
    @Override
    public String toString() {
      return description.toString();
    }
  }

  /**
   * The passphrase in a file: its only line, without byte order mark and line end.
   *
   * @throws E2dException BAD_USAGE if the file cannot be read, or has no line or several
   */
  String passphrase(Path file) throws E2dException;

  /** Reads and authenticates the whole bundle, and writes nothing. */
  Contents read(Path bundle, String passphrase) throws E2dException;

  /**
   * Reads and authenticates the bundle, and writes the backup and its changes as a store for a
   * {@code file} URL.
   *
   * @param directory exists and is empty; after a failure the caller deletes it
   */
  Contents unpack(Path bundle, String passphrase, Path directory) throws E2dException;
}
