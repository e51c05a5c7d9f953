package sh.crit.e2d.storage.file.internal;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets nodes with different user IDs share a store. In a setgid directory, a new entry gets the
 * directory's group and group permissions, whatever the umask is. Other users never get access.
 */
final class GroupAccess {
  private static final Logger LOG = LoggerFactory.getLogger(GroupAccess.class);
  private static final String MODE = "unix:mode";
  private static final String GID = "unix:gid";
  private static final int SETGID = 02000;

  private GroupAccess() {}

  /**
   * Gives the group access to a new file or directory, if its parent directory is shared. Call this
   * before locking a file, because the call releases this process's locks on the file.
   */
  static void grant(Path root, Path entry) {
    Path directory = entry.getParent();
    try {
      if (!isShared(root, directory)) {
        return;
      }
      if (number(entry, GID) != number(directory, GID)) {
        Files.setAttribute(entry, GID, number(directory, GID), NOFOLLOW_LINKS);
      }
      int mode = 0700 | (number(directory, MODE) & 070);
      if (Files.isDirectory(entry, NOFOLLOW_LINKS)) {
        setDirectoryMode(entry, mode);
      } else {
        Files.setAttribute(entry, MODE, mode & 0660, NOFOLLOW_LINKS);
      }
    } catch (IOException e) {
      // Do not fail, because the backup is still valid. If another node is denied access, its error
      // message shows the owner and the mode.
      LOG.debug("{} cannot be shared with the group of its directory", entry, e);
    }
  }

  private static void setDirectoryMode(Path directory, int mode) throws IOException {
    try {
      Files.setAttribute(directory, MODE, SETGID | mode, NOFOLLOW_LINKS);
    } catch (IOException e) {
      // Retry without the setgid bit, because systemd's RestrictSUIDSGID rejects any mode with that
      // bit, even if the directory already has it.
      Files.setAttribute(directory, MODE, mode, NOFOLLOW_LINKS);
    }
  }

  /**
   * Whether a directory is shared with its group, as shown by the setgid bit. A directory of the
   * store may have lost that bit, so it is also shared if its parent is shared with the same group.
   */
  private static boolean isShared(Path root, Path directory) throws IOException {
    if ((number(directory, MODE) & SETGID) != 0) {
      return true;
    }
    Path parent = directory.getParent();
    return parent != null
        && directory.startsWith(root)
        && number(directory, GID) == number(parent, GID)
        && isShared(root, parent);
  }

  private static int number(Path path, String attribute) throws IOException {
    return (Integer) Files.getAttribute(path, attribute);
  }
}
