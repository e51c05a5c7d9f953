package sh.crit.e2d.plugins.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;

/** Checks who may write to a file or directory whose code runs with the node's permissions. */
final class WritePermissions {
  private static final Integer ROOT = 0;
  private static final Path SELF = Path.of("/proc/self");

  private WritePermissions() {}

  /**
   * Describes which users could add code to the file or directory although they cannot modify e2d
   * itself, and how to prevent that. Returns "" if there are none.
   *
   * @param home e2d's installation directory, whose owner may change everything anyway
   * @throws IOException if the permissions cannot be read
   */
  static String objection(Path place, Path home) throws IOException {
    if (!place.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return "";
    }
    String objection = problem(place, home);
    return objection.isEmpty() || isReadOnly(place) ? "" : objection;
  }

  /**
   * Whether the path is on a read-only mount, as in containers. Only the user who mounts it can
   * then change its files.
   */
  private static boolean isReadOnly(Path place) {
    try {
      return Files.getFileStore(place).isReadOnly();
    } catch (IOException e) {
      // Some containers hide their mounts, so assume that the path is writable.
      return false;
    }
  }

  private static String problem(Path place, Path home) throws IOException {
    PosixFileAttributes of = Files.readAttributes(place, PosixFileAttributes.class);
    Object user = user(place);
    if (!user.equals(ROOT) && !user.equals(user(SELF)) && !user.equals(user(home))) {
      return place
          + " belongs to "
          + of.owner().getName()
          + ", who could add any code there; chown root:root "
          + place;
    }
    // A group that is named after a user is assumed to contain only that user.
    String group = of.group().getName();
    boolean several =
        of.permissions().contains(PosixFilePermission.GROUP_WRITE)
            && !group.equals(of.owner().getName())
            && !group.equals(Files.getOwner(SELF).getName());
    return several || of.permissions().contains(PosixFilePermission.OTHERS_WRITE)
        ? place
            + " can be written by others ("
            + PosixFilePermissions.toString(of.permissions())
            + " "
            + of.owner().getName()
            + ":"
            + group
            + "), who could add any code there; chmod go-w "
            + place
        : "";
  }

  private static Object user(Path of) throws IOException {
    return Files.getAttribute(of, "unix:uid");
  }
}
