package sh.crit.e2d.snapshot.internal.controlplane;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.SmallObjects;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;

/**
 * Prunes and copies the saved versions of the Kubernetes control plane files, according to which
 * versions the backups need. Neither task needs the encryption key or this node's clock.
 */
public final class FileRetention {
  private static final Logger LOG = LoggerFactory.getLogger(FileRetention.class);

  /** Allows for clock skew, and for the time between a snapshot and the end of its upload. */
  private static final Duration MARGIN = Duration.ofDays(1);

  private FileRetention() {}

  /**
   * Deletes the versions that no remaining backup needs. A failure is only logged, because it must
   * not fail a backup.
   */
  public static void prune(Catalog catalog, List<Entry> backups) {
    try {
      for (FileVersion version : expired(FileVersion.list(catalog), backups)) {
        catalog.store().delete(version.object(catalog));
      }
    } catch (E2dException e) {
      LOG.warn("old control plane files are not deleted: {}", e.getMessage());
    }
  }

  private static List<FileVersion> expired(List<FileVersion> all, List<Entry> backups) {
    Instant limit =
        backups.stream()
            .map(Entry::time)
            .min(Comparator.naturalOrder())
            .orElse(Instant.EPOCH)
            .minus(MARGIN);
    Set<FileVersion> needed =
        backups.stream()
            .map(backup -> backup.origin().clusterId())
            .distinct()
            .flatMap(cluster -> FileHistory.of(all, cluster).at(limit).stream())
            .collect(Collectors.toSet());
    return all.stream().filter(v -> v.time().isBefore(limit) && !needed.contains(v)).toList();
  }

  /**
   * Copies the versions that a backup and its incremental backups need. Versions that the
   * destination already has are skipped.
   */
  public static void copy(Catalog from, Catalog to, Entry backup, Consumer<String> progress)
      throws E2dException {
    List<FileVersion> all =
        FileVersion.listIfPermitted(from, why -> progress.accept("warning: " + why));
    FileHistory history = FileHistory.of(all, backup.origin().clusterId());
    for (FileVersion version : history.from(backup.time().minus(MARGIN))) {
      String name = version.object(to);
      if (to.store().find(name).isEmpty()) {
        Optional<byte[]> bytes = download(from.store(), version.object(from), progress);
        if (bytes.isPresent()) {
          SmallObjects.write(SealedFiles.OPERATION, to.store(), name, bytes.get(), Condition.NONE);
        }
      }
    }
  }

  private static Optional<byte[]> download(Store store, String name, Consumer<String> progress)
      throws E2dException {
    try (InputStream in = store.read(name, 0)) {
      return Optional.of(in.readNBytes(FileArchive.MAX_STORED_BYTES));
    } catch (IOException e) {
      throw Failures.ofStore(SealedFiles.OPERATION, store.url(name), "cannot be read", e);
    } catch (E2dException e) {
      SealedFiles.rethrowIfTemporary(e);
      progress.accept(
          "warning: the copy lacks a version of the control plane files: " + e.getMessage());
      return Optional.empty();
    }
  }
}
