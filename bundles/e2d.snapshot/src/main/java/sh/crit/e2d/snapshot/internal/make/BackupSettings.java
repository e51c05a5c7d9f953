package sh.crit.e2d.snapshot.internal.make;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.snapshot.internal.catalog.RetentionPolicy;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;

/**
 * How this node makes and keeps backups. An interval of zero disables its work.
 *
 * @param url the configuration's {@code snapshot.file}
 * @param caKey PEM file of the CA's key
 * @param files the node's files, which include scratch files
 * @param clientUrl of the node's own etcd
 * @param drillInterval between restore tests
 * @param deltaInterval between two writes of changes
 */
public record BackupSettings(
    String url,
    Duration interval,
    BackupFormat form,
    Optional<Path> caKey,
    NodeFiles files,
    String clientUrl,
    Duration drillInterval,
    RetentionPolicy retention,
    Duration deltaInterval) {
  /** Whether the store is a folder, so that each node may have its own. */
  public boolean isFolder() {
    return url.startsWith("file:");
  }
}
