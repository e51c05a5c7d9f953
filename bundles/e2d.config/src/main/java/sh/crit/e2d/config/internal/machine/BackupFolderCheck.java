package sh.crit.e2d.config.internal.machine;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.Problems;

/**
 * Checks the backup folder if {@code snapshot.file} is a {@code file} URL. A node starts even if
 * this folder is unusable.
 */
public final class BackupFolderCheck {
  private final Problems problems;

  public BackupFolderCheck(Problems problems) {
    this.problems = problems;
  }

  /**
   * Reports if backups cannot be written, or would be lost together with the data.
   *
   * @param required whether an unwritable folder is an error rather than a warning
   */
  public void check(Configuration configuration, ValueOrigin origin, boolean required) {
    Optional<Path> folder =
        configuration.get(Keys.SNAPSHOT_FILE).flatMap(BackupFolderCheck::folder);
    if (folder.isEmpty()) {
      return;
    }
    Path path = folder.get();
    Path nearest = path;
    while (!Files.exists(nearest) && nearest.getParent() != null) {
      nearest = nearest.getParent();
    }
    if (path.startsWith(configuration.dataDir())) {
      problems.warn(
          origin,
          path
              + " is within the data directory, so backups are lost with the data; choose another directory");
    } else if (!Files.isDirectory(nearest)
        || !Files.isWritable(nearest)
        || DataDirCheck.holdsNoFiles(nearest)) {
      problems.add(
          required,
          origin,
          nearest
              + " is not a directory that this user can write to, so no backup can be stored;"
              + " change its owner, or choose another directory");
    } else if (!nearest.equals(path) && !nearest.equals(path.getParent())) {
      problems.warn(
          origin, path + " does not exist, nor does " + path.getParent() + "; create or mount it");
    }
  }

  private static Optional<Path> folder(String url) {
    try {
      Path path = url.startsWith("file:") ? Path.of(URI.create(url)) : null;
      return Optional.ofNullable(path).map(file -> url.endsWith("/") ? file : file.getParent());
    } catch (IllegalArgumentException e) {
      // The URL is invalid. The storage provider reports that.
      return Optional.empty();
    }
  }
}
