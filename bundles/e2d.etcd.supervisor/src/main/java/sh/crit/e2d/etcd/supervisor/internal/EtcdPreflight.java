package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.etcd.internal.binary.EtcdSettings;
import sh.crit.e2d.etcd.internal.binary.ListenUrl;
import sh.crit.e2d.etcd.internal.binary.PeerNames;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;

/** Checks the preconditions for starting etcd, so that a problem gets a clear error message. */
final class EtcdPreflight {
  private static final Logger LOGGER = LoggerFactory.getLogger(EtcdPreflight.class);
  private static final String OPERATION = "etcd.start";

  private final EtcdSettings settings;
  private final StartSpace space;

  EtcdPreflight(EtcdSettings settings, StartSpace space) {
    this.settings = settings;
    this.space = space;
  }

  /**
   * Checks the data directory, free space, PEM files and addresses, and creates the data directory
   * if it is missing. Also cleans up after an interrupted defragmentation: stops the tool, which
   * would keep the database locked, and deletes its work directory.
   *
   * @throws E2dException PRECONDITION_FAILED, STORAGE_UNUSABLE, ADDRESS_IN_USE, BAD_CONFIGURATION,
   *     REFUSED_FOR_NOW
   */
  void check(EtcdLaunch launch) throws E2dException {
    try {
      dataDirectory(settings.files().dataDir());
      memberData(launch.mode());
    } catch (IOException e) {
      Path dir = settings.files().dataDir();
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          OPERATION,
          dir.toString(),
          "dataDir: " + dir + " cannot be used: " + e,
          e);
    }
    OfflineDefragmenter.tidy(settings.files());
    space.mustSufficeFor(launch.mode());
    settings.server().mustBeReadable();
    settings.peer().mustBeReadable();
    listenable("listen.client", settings.listenClient());
    listenable("listen.peer", settings.listenPeer());
    if (launch.mode() == EtcdLaunch.Mode.BOOTSTRAP) {
      PeerNames.require(launch.initialCluster(), launch.name());
    }
  }

  /**
   * Creates or checks the data directory. If other users can read it, a warning is logged. If it is
   * world-writable, etcd is not started.
   */
  private static void dataDirectory(Path dir) throws IOException, E2dException {
    if (!Files.exists(dir)) {
      Path parent = dir.getParent();
      if (parent != null) {
        Files.createDirectories(parent);
      }
      Files.createDirectory(dir, Permissions.OWNER_DIRECTORY);
      return;
    }
    Set<PosixFilePermission> mode = Files.getPosixFilePermissions(dir);
    String text = PosixFilePermissions.toString(mode);
    if (mode.contains(PosixFilePermission.OTHERS_WRITE)) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          OPERATION,
          dir.toString(),
          "dataDir: all users of the machine may write to "
              + dir
              + " ("
              + text
              + "); chmod 700 it");
    }
    if (Permissions.isOpen(dir)) {
      LOGGER
          .atWarn()
          .addKeyValue("directory", dir)
          .addKeyValue("mode", text)
          .log("other users can read the data directory; set its mode to 0700");
    }
  }

  /**
   * Checks that the member data fits the mode. A restart requires a write-ahead log, because etcd
   * would bootstrap a new cluster on data without one.
   */
  private void memberData(EtcdLaunch.Mode mode) throws IOException, E2dException {
    Path member = settings.files().member();
    boolean present = Files.exists(member);
    if (!mode.continues() && present) {
      throw precondition(member, mode + " needs an empty data directory, but there is " + member);
    }
    if (mode.continues() && !hasLog(member.resolve("wal"))) {
      String what = present ? " holds no write-ahead log" : " does not exist";
      throw precondition(member, mode + " needs member data, but " + member + what);
    }
  }

  private static boolean hasLog(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return false;
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.anyMatch(file -> file.toString().endsWith(".wal"));
    }
  }

  /**
   * Checks that etcd can bind to the address. Another process may still take the port before etcd
   * does, which is then detected when etcd exits.
   */
  private static void listenable(String key, ListenUrl url) throws E2dException {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getByName(url.host()), url.port()));
    } catch (BindException e) {
      boolean taken = String.valueOf(e.getMessage()).contains("in use");
      String address = url.host() + ":" + url.port();
      throw new E2dException(
          taken ? ErrorCode.ADDRESS_IN_USE : ErrorCode.BAD_CONFIGURATION,
          OPERATION,
          address,
          key
              + ": etcd cannot listen on "
              + address
              + ": "
              + (taken ? "another process is using that port" : e.getMessage()),
          e);
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.BAD_CONFIGURATION,
          OPERATION,
          url.text(),
          key + ": etcd cannot listen on " + url + ": " + e.getMessage(),
          e);
    }
  }

  private static E2dException precondition(Path member, String message) {
    return new E2dException(ErrorCode.PRECONDITION_FAILED, OPERATION, member.toString(), message);
  }
}
