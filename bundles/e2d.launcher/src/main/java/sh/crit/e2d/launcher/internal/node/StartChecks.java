package sh.crit.e2d.launcher.internal.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.common.files.FileErrors;

/** Checks a data directory before a node is started on it. */
public final class StartChecks {
  private static final int ROOT = 0;

  private StartChecks() {}

  /**
   * Changes nothing.
   *
   * @throws E2dException if an appliance already runs there; STORAGE_UNUSABLE if another file is in
   *     the place of the control socket; BAD_CONFIGURATION if this is root and the directory
   *     belongs to another user
   */
  public static void require(NodeFiles files) throws E2dException {
    // This check comes first: an appliance that already runs explains the other problems.
    ApplianceLock.requireFree(files);
    requireSocketPath(files);
    requireOwnDirectory(files);
  }

  /** The control socket needs its path, because no command works without it. */
  static void requireSocketPath(NodeFiles files) throws E2dException {
    Path socket = files.controlSocket();
    if (Files.exists(socket, LinkOption.NOFOLLOW_LINKS) && !isSocket(socket)) {
      String what = Files.isDirectory(socket) ? "a directory" : "a file or link";
      throw unusable(socket, what + " is in the place of the control socket; remove " + socket);
    }
    Path directory = socket.getParent();
    if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS) && !Files.isDirectory(directory)) {
      throw unusable(
          directory,
          directory + " is not a directory, but the control socket needs one there; remove it");
    }
  }

  private static boolean isSocket(Path path) throws E2dException {
    try {
      return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
          .isOther();
    } catch (IOException e) {
      throw unusable(path, path + " cannot be accessed: " + FileErrors.fileAndReason(e));
    }
  }

  private static E2dException unusable(Path subject, String message) {
    return new E2dException(
        ErrorCode.STORAGE_UNUSABLE, "launcher.socket", subject.toString(), message);
  }

  /**
   * Root must not start a node in another user's data directory. It could, but it would create
   * files that this user, the service, cannot read. Other users are stopped by the file system.
   */
  private static void requireOwnDirectory(NodeFiles files) throws E2dException {
    if (!user(Path.of("/proc/self")).equals(Optional.of(ROOT))) {
      return;
    }
    Optional<Integer> owner = user(files.dataDir());
    if (owner.isPresent() && owner.get() != ROOT) {
      String name = name(files.dataDir());
      throw new E2dException(
          ErrorCode.BAD_CONFIGURATION,
          "launcher.owner",
          files.dataDir().toString(),
          ("dataDir: %s belongs to the user %s, who could not read the files that root creates;"
                  + " start the service (systemctl start e2d), start the node as that user (runuser -u"
                  + " %s -- e2d start), or change the owner of the directory and its content to root")
              .formatted(files.dataDir(), name, name));
    }
  }

  private static Optional<Integer> user(Path path) {
    try {
      return Optional.of((Integer) Files.getAttribute(path, "unix:uid"));
    } catch (IOException | UnsupportedOperationException e) {
      // The directory is missing, or its file system has no users: no reason to refuse a start.
      return Optional.empty();
    }
  }

  private static String name(Path path) {
    try {
      return Files.getOwner(path).getName();
    } catch (IOException e) {
      return "with another ID";
    }
  }
}
