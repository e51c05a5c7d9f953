package sh.crit.e2d.recoverybundle.internal;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.Snapshots;

/**
 * Makes recovery bundles. A recovery bundle is one encrypted file with the newest backup, its
 * incremental backups, the configuration and the TLS keys. This is an OSGi service, registered
 * while {@code snapshot.file} is configured.
 *
 * <p>Threading and errors are the same as for {@link Snapshots}.
 */
public interface RecoveryBundles {
  /**
   * A recovery bundle that was written and read back.
   *
   * @param url the bundle's location
   * @param size the size in bytes
   * @param time when the bundle was made, ISO-8601 in UTC
   * @param backup the id of the backup in it
   * @param backupTime when that backup was made, ISO-8601 in UTC
   * @param revision the minimum revision that the bundle restores, including its incremental
   *     backups; 0 if unknown
   * @param passphraseFile the file whose passphrase opens the bundle
   */
  record Made(
      String url,
      long size,
      String time,
      String backup,
      String backupTime,
      long revision,
      String passphraseFile) {}

  /**
   * Makes a bundle. Nothing is overwritten, and nothing is left behind after a failure.
   *
   * @param file the absolute path to write to; empty to create a new object at {@code bundle.url}
   * @param passphraseFile the absolute path of the passphrase file; empty to use {@code
   *     bundle.passphraseFile}
   */
  Made make(Optional<Path> file, Optional<Path> passphraseFile, Consumer<String> progress)
      throws E2dException;
}
