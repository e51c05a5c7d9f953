package sh.crit.e2d.launcher.internal.audit;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The user who controls a directory. Root writes there only as this user, so no link can redirect
 * it to a file that this user could not write anyway, and new files belong to the service.
 */
public record DirectoryOwner(int user, int group) {
  private static final int NO_GROUP = 65534;

  /**
   * Returns the owner of the innermost part of the path that root does not own, including the
   * targets of root's links. Empty if root owns them all.
   *
   * @throws IOException if the directory does not exist
   */
  public static Optional<DirectoryOwner> of(Path directory) throws IOException {
    Files.readAttributes(directory, "size");
    for (Path part = directory; part != null; part = part.getParent()) {
      Map<String, Object> file = Files.readAttributes(part, "unix:uid,gid", NOFOLLOW_LINKS);
      if (file.get("uid") instanceof Integer user && user != 0) {
        return Optional.of(new DirectoryOwner(user, (Integer) file.get("gid")));
      } else if (Files.isSymbolicLink(part)) {
        Optional<DirectoryOwner> ofTarget = of(part.resolveSibling(Files.readSymbolicLink(part)));
        if (ofTarget.isPresent()) {
          return ofTarget;
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the words that run a command as this user, without root's terminal or group. */
  public List<String> wrapper() {
    return List.of(
        "setsid",
        "setpriv",
        "--reuid=" + Integer.toUnsignedString(user),
        "--regid=" + Integer.toUnsignedString(group == 0 ? NO_GROUP : group),
        "--clear-groups",
        "--no-new-privs");
  }
}
