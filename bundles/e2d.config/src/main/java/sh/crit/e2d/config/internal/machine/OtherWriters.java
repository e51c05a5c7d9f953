package sh.crit.e2d.config.internal.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds out whether another user can change a file that root relies on. */
public final class OtherWriters {
  private static final int GROUP_WRITE = 0020;
  private static final int OTHERS_WRITE = 0002;
  private static final int STICKY = 01000;

  private OtherWriters() {}

  /**
   * Returns the file, or a directory or link on the path to it, that a user other than root can
   * change. Empty if there is none, if the file does not exist, or if this process does not run as
   * root.
   */
  public static Optional<Path> of(Path file) {
    if (!System.getProperty("user.name").equals("root") || !Files.isRegularFile(file)) {
      return Optional.empty();
    }
    try {
      for (Path way : List.of(file.toAbsolutePath(), file.toRealPath())) {
        for (Path part = way; part != null; part = part.getParent()) {
          if (isOpen(part)) {
            return Optional.of(part);
          }
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      // Part of the path is probably being changed right now, so treat the file as unsafe.
      return Optional.of(file);
    }
  }

  /**
   * Whether a user other than root can change this path. In a sticky directory, such as /tmp,
   * nobody can replace the files of others.
   */
  private static boolean isOpen(Path part) throws IOException {
    Map<String, Object> is =
        Files.readAttributes(part, "unix:uid,gid,mode", LinkOption.NOFOLLOW_LINKS);
    int mode = (int) is.get("mode");
    int writers = OTHERS_WRITE | (is.get("gid").equals(0) ? 0 : GROUP_WRITE);
    boolean guarded =
        Files.isSymbolicLink(part) || (Files.isDirectory(part) && (mode & STICKY) != 0);
    return !is.get("uid").equals(0) || ((mode & writers) != 0 && !guarded);
  }
}
