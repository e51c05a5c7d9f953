package sh.crit.e2d.internal.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Checks whether another process sees the same files at a path as this process does. A process in a
 * container sees other files, so an etcd there has a different data directory. But a different
 * mount namespace alone proves nothing: a service manager may create one with the same files for
 * each start of a service.
 *
 * <p>Safe for use by any thread.
 */
public final class SharedFiles {
  private static final Path PROC = Path.of("/proc");

  private SharedFiles() {}

  /**
   * Compares the path as both processes see it.
   *
   * @param process the other process
   * @param path an absolute path; if it does not exist, its nearest existing parent is compared
   * @return whether both see the same file; empty if this is unknown, for example for processes of
   *     other users, processes that have exited, and on systems without {@code /proc}
   */
  public static Optional<Boolean> same(ProcessHandle process, Path path) {
    Path directory = PROC.resolve(Long.toString(process.pid()));
    Optional<Path> own = mounts(PROC.resolve("self"));
    Optional<Path> other = mounts(directory);
    if (own.isEmpty() || other.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(own.equals(other) || sameBelow(directory.resolve("root"), path));
  }

  private static Optional<Path> mounts(Path process) {
    try {
      return Optional.of(Files.readSymbolicLink(process.resolve("ns/mnt")));
    } catch (IOException | UnsupportedOperationException e) {
      return Optional.empty();
    }
  }

  private static boolean sameBelow(Path root, Path path) {
    Path place = path;
    while (!Files.exists(place) && place.getParent() != null) {
      place = place.getParent();
    }
    try {
      // Compare device and inode, because links are resolved from the root of the other process.
      Object ours = Files.getAttribute(place, "unix:ino");
      Path theirs = root.resolve(place.getRoot().relativize(place));
      return ours.equals(Files.getAttribute(theirs, "unix:ino"))
          && Files.getAttribute(place, "unix:dev").equals(Files.getAttribute(theirs, "unix:dev"));
    } catch (IOException | UnsupportedOperationException e) {
      // The other process does not have the path, or this process is not allowed to see it.
      return false;
    }
  }
}
