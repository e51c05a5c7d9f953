package sh.crit.e2d.config.internal.machine;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.values.SlowFiles;

/**
 * Checks the folder of a backup store with a {@code file} URL. A node starts even if this folder is
 * unusable.
 */
public final class BackupFolderCheck {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Problems problems;

  /** What is wrong with a folder, and whether that keeps backups from being stored. */
  private record Flaw(String message, boolean fatal) {}

  public BackupFolderCheck(Problems problems) {
    this.problems = problems;
  }

  /**
   * Reports if backups cannot be written, or would be lost together with the data.
   *
   * @param required whether an unwritable folder is an error rather than a warning
   */
  public void check(String url, Path dataDir, ValueOrigin origin, boolean required) {
    folder(url)
        .flatMap(path ->
            SlowFiles.within(
                TIMEOUT,
                () -> flaw(path, dataDir),
                Optional.of(new Flaw(path + " does not respond; check its file server", true))))
        .ifPresent(flaw -> problems.add(required && flaw.fatal(), origin, flaw.message()));
  }

  private static Optional<Flaw> flaw(Path path, Path dataDir) {
    Path nearest = path;
    while (!Files.exists(nearest) && nearest.getParent() != null) {
      nearest = nearest.getParent();
    }
    if (path.startsWith(dataDir)) {
      String message =
          " is within the data directory, so backups are lost with the data; choose another directory";
      return Optional.of(new Flaw(path + message, false));
    } else if (!Files.isDirectory(nearest)
        || !Files.isWritable(nearest)
        || DataDirCheck.holdsNoFiles(nearest)) {
      String message =
          " is not a directory that this user can write to, so no backup can be stored; change its owner, or choose another directory";
      return Optional.of(new Flaw(nearest + message, true));
    } else if (!nearest.equals(path) && !nearest.equals(path.getParent())) {
      String message = " does not exist, nor does " + path.getParent() + "; create or mount it";
      return Optional.of(new Flaw(path + message, false));
    }
    return Optional.empty();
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
