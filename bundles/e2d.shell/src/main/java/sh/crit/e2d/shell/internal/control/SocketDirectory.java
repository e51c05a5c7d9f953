package sh.crit.e2d.shell.internal.control;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.Permissions;

/**
 * Prepares the directory of the control socket so that only its owner can access the socket. Other
 * users who can enter the directory could connect between bind and chmod.
 */
final class SocketDirectory {
  private SocketDirectory() {}

  /**
   * Creates a directory within the node's data directory, and restricts it to its owner. An
   * existing path may be a symbolic link, because the operator may have moved the directory.
   */
  static void prepareOwn(Path directory) throws E2dException {
    try {
      Files.createDirectories(directory, Permissions.OWNER_DIRECTORY);
      Files.setPosixFilePermissions(directory, Permissions.OWNER_DIRECTORY.value());
    } catch (IOException e) {
      throw unusable(directory, "cannot be created or made private: " + e.getMessage(), e);
    }
  }

  /**
   * Creates a private directory in a place where every user can write. An existing one is used only
   * if it is not a link and belongs to this process's user. Another user could have created a link
   * there, or could replace the content of a directory that they own.
   */
  static void prepareShared(Path directory) throws E2dException {
    try {
      if (!Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
        Files.createDirectory(directory, Permissions.OWNER_DIRECTORY);
      }
      if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
        throw unusable(directory, "is a link or a file; remove it", null);
      }
      if (!owner(directory).equals(ownUser())) {
        throw unusable(directory, "belongs to another user; remove it", null);
      }
      Files.setPosixFilePermissions(directory, Permissions.OWNER_DIRECTORY.value());
    } catch (IOException e) {
      throw unusable(directory, "cannot be prepared: " + e.getMessage(), e);
    }
  }

  private static Object owner(Path path) throws IOException {
    return Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS);
  }

  /**
   * Returns this process's numeric user ID. It is read from a newly created file, because in a
   * container the user may have no name.
   */
  private static Object ownUser() throws IOException {
    Path probe = Files.createTempFile("e2d", null);
    try {
      return owner(probe);
    } finally {
      Files.delete(probe);
    }
  }

  private static E2dException unusable(Path directory, String why, IOException cause) {
    return new E2dException(
        ErrorCode.STORAGE_UNUSABLE,
        "control.open",
        directory.toString(),
        "the directory of the control socket, " + directory + ", " + why,
        cause);
  }
}
