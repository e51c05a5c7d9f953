package sh.crit.e2d.config.internal.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.internal.files.NodeFiles;

/** Checks that a node's files are usable by the current user and match the configuration. */
public record NodeFilesCheck(LoadResult.Loaded loaded, Occasion occasion, Problems problems) {
  private static final String SERVICE_USER = "e2d";

  void check(NodeFiles files) {
    ValueOrigin origin = loaded.origin(Keys.DATA_DIR);
    socket(files).ifPresent(why -> problems.error(ErrorCode.STORAGE_UNUSABLE, origin, why));
    owner(files).ifPresent(why -> problems.add(!isValidatedForOwner(files), origin, why));
    // At a start, the following problems are only warnings: e2d starts anyway, and its status then
    // reports that etcd does not start.
    boolean refused = !(occasion instanceof Occasion.Start);
    Stream.of(files.home(), files.e2dLock(), files.member(), files.database())
        .filter(file -> Files.exists(file) && !Files.isWritable(file))
        .findFirst()
        .ifPresent(file ->
            problems.add(
                refused,
                origin,
                "%s is not writable for this user; run chown -R %s %s"
                    .formatted(file, System.getProperty("user.name"), files.dataDir())));
    for (Key<Optional<Path>> key :
        List.of(Keys.SERVER_CERT, Keys.SERVER_KEY, Keys.PEER_CERT, Keys.PEER_KEY)) {
      loaded
          .configuration()
          .get(key)
          .filter(NodeFilesCheck::cannotBeCreated)
          .ifPresent(file ->
              problems.add(
                  refused,
                  loaded.origin(key),
                  file
                      + " does not exist, and this user cannot create it; write a path in a writable directory"));
    }
    if (loaded.configuration().get(Keys.PEER_CERT).isEmpty() && usedPeerTls(files)) {
      problems.add(
          refused,
          loaded.origin(Keys.PEER_CERT),
          "is missing, but this member uses TLS for its peers and cannot start without it; keep the TLS settings");
    }
  }

  /**
   * Whether root only validates the configuration of a node that another user runs, which is
   * allowed.
   */
  private boolean isValidatedForOwner(NodeFiles files) {
    return occasion instanceof Occasion.Validation
        && (Files.exists(files.home()) || ownerName(files.dataDir()).equals(SERVICE_USER));
  }

  private static boolean cannotBeCreated(Path file) {
    Path directory = file.getParent();
    return Files.notExists(file)
        && Files.isDirectory(directory)
        && (!Files.isWritable(directory) || DataDirCheck.holdsNoFiles(directory));
  }

  private static boolean usedPeerTls(NodeFiles files) {
    try {
      String flags = Files.readString(files.etcdLaunch());
      return Files.exists(files.member())
          && flags.contains("--peer-cert-file=")
          && !flags.contains("--listen-peer-urls=http:");
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns why the control socket, which commands need, cannot be created; empty if it can. */
  public static Optional<String> socket(NodeFiles files) {
    Path socket = files.controlSocket();
    if (Files.isDirectory(socket) || Files.isRegularFile(socket) || Files.isSymbolicLink(socket)) {
      String what = Files.isDirectory(socket) ? "a directory" : "a file or link";
      return Optional.of(what + " is in the place of the control socket; remove " + socket);
    }
    Path directory = socket.getParent();
    return Files.exists(directory, LinkOption.NOFOLLOW_LINKS) && !Files.isDirectory(directory)
        ? Optional.of(
            directory + " is not a directory, but the control socket needs one there; remove it")
        : Optional.empty();
  }

  /**
   * Returns a problem if root starts a node in another user's data directory, because the owner
   * could not read the files that root creates. Other users are stopped by file permissions.
   */
  public static Optional<String> owner(NodeFiles files) {
    if (!isOwnedByRoot(Path.of("/proc/self")).orElse(false)
        || isOwnedByRoot(files.dataDir()).orElse(true)) {
      return Optional.empty();
    }
    String name = ownerName(files.dataDir());
    return Optional.of(
        ("%s belongs to the user %s, who could not read the files that root creates;"
                + " start the service (systemctl start e2d), start the node as that user (runuser -u"
                + " %s -- e2d start), or change the owner of the directory and its content to root")
            .formatted(files.dataDir(), name, name));
  }

  /** Whether root owns the path; empty if it is missing, or if its file system has no users. */
  private static Optional<Boolean> isOwnedByRoot(Path path) {
    try {
      return Optional.of(Files.getAttribute(path, "unix:uid").equals(0));
    } catch (IOException | UnsupportedOperationException e) {
      return Optional.empty();
    }
  }

  private static String ownerName(Path path) {
    try {
      return Files.getOwner(path).getName();
    } catch (IOException e) {
      return "with another ID";
    }
  }
}
