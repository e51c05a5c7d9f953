package sh.crit.e2d.internal.files;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * The files of a node. All are below the configured data directory, so that several nodes can run
 * on one machine, and a data directory always includes its node's name and bootstrap votes.
 *
 * <pre>
 * dataDir/member/         etcd's data
 * dataDir/e2d/            files of e2d: state.json, backups.seen, appliance.pid, etcd.pid,
 * control.sock, log/, cache/
 * dataDir/e2d/pki/        certificates that the node issues to itself, with their keys
 * dataDir/e2d/history/    time lines of the status page; may be lost at any time
 * dataDir/e2d/aside/      member data that was moved aside, by time and reason
 * dataDir/e2d/bundle/     the backup of a recovery bundle that is being made; may be lost
 * dataDir/e2d/recovered/  the store that a recovery bundle was unpacked to
 * dataDir/e2d/restore/    backups that are being unpacked; may be lost at any time
 * dataDir/e2d/restore.db  a backup's database, while other nodes need it; may be lost at any time
 * </pre>
 *
 * @param dataDir absolute and normalized
 */
public record NodeFiles(Path dataDir) {
  /** Some kernels reject longer paths of Unix sockets. */
  private static final int MAX_SOCKET_PATH_LENGTH = 100;

  public NodeFiles {
    dataDir = dataDir.toAbsolutePath().normalize();
  }

  /** Returns the counterpart, for {@code snapshot.secondary}, of a file about the backup store. */
  public static Path ofSecondStore(Path file) {
    return file.resolveSibling("secondary." + file.getFileName());
  }

  /** etcd's member data. */
  public Path member() {
    return dataDir.resolve("member");
  }

  /** etcd's database, which it has open while it runs. */
  public Path database() {
    return member().resolve("snap").resolve("db");
  }

  /** Records which backup the member's data came from; absent if this node did not restore it. */
  public Path restoreMarker() {
    return member().resolve("restored.json");
  }

  /**
   * The changes that a recovery from quorum loss has yet to make in the member's data; absent when
   * the recovery is done.
   */
  public Path pendingRecovery() {
    return member().resolve("recovering");
  }

  /** Two lines: the member's revision before its last recovery, and its Raft index after it. */
  public Path recoveredRevision() {
    return member().resolve("recovered");
  }

  /**
   * Records that the database is not a copy of a leader's, so that it counts when the members' data
   * is compared; may be lost.
   */
  public Path trustedDatabase() {
    return member().resolve("trusted");
  }

  /** The directory of all files of e2d. */
  public Path home() {
    return dataDir.resolve("e2d");
  }

  /** The node's name and bootstrap votes. */
  public Path state() {
    return home().resolve("state.json");
  }

  /** The {@code snapshot.file} URLs at which this node has seen backups, one per line. */
  public Path seenBackups() {
    return home().resolve("backups.seen");
  }

  /**
   * The members whose data differed from the majority's, and whose backups have yet to be marked as
   * contradicted.
   */
  public Path contradicted() {
    return home().resolve("contradicted");
  }

  /** This node's requests to its backup store in the last day. */
  public Path storeTraffic() {
    return home().resolve("store-traffic.json");
  }

  /** The mass deletions that this node has seen. The file holds names of etcd keys; may be lost. */
  public Path massDeletions() {
    return home().resolve("deletions.json");
  }

  /** This node's copy of the client certificates that the cluster tracks. */
  public Path clientCertificates() {
    return home().resolve("client-certificates.json");
  }

  /** The {@link ProcessRecord} of e2d. */
  public Path e2dPid() {
    return home().resolve("appliance.pid");
  }

  /** The file on which a running e2d process holds a lock. */
  public Path e2dLock() {
    return home().resolve("appliance.lock");
  }

  /** The {@link ProcessRecord} of etcd. */
  public Path etcdPid() {
    return home().resolve("etcd.pid");
  }

  /** The address that this node advertised when its etcd was last started. */
  public Path address() {
    return home().resolve("address");
  }

  /** The address that discovery has selected on a machine with several addresses. */
  public Path discoveredAddress() {
    return home().resolve("address.discovered");
  }

  /** Where builds before 1.0.0 stored etcd's version; later builds use {@link #etcdLaunch}. */
  public Path etcdVersion() {
    return home().resolve("etcd.version");
  }

  /** Certificates that the node issues to itself if none are configured, with their keys. */
  public Path pki() {
    return home().resolve("pki");
  }

  /** What etcd was last started with; without it, a change of etcd's version may go undetected. */
  public Path etcdLaunch() {
    return home().resolve("etcd.launch");
  }

  /** The last additional flags that worked for etcd. */
  public Path etcdFlags() {
    return home().resolve("etcd.flags");
  }

  /** The record that lets the next e2d process start etcd early; absent unless all is well. */
  public Path etcdRestart() {
    return home().resolve("etcd.restart");
  }

  /** The node's state for standby replication; absent if its cluster never had or was a standby. */
  public Path standby() {
    return home().resolve("standby.json");
  }

  /**
   * The certificates that give only this node direct access to an etcd that is read-only for
   * clients.
   */
  public Path readOnly() {
    return home().resolve("read-only");
  }

  /** Records the machine on which the data was last used. */
  public Path machine() {
    return home().resolve("machine");
  }

  /**
   * Records the etcd binary that an operation such as an upgrade has selected instead of the
   * configured one; absent if there is none.
   */
  public Path etcdInstead() {
    return home().resolve("etcd.instead");
  }

  /** A copy of the etcd binary, kept if its file was replaced while etcd was running. */
  public Path previousEtcd() {
    return home().resolve("former").resolve("etcd");
  }

  /** Log files of e2d and of etcd. */
  public Path logs() {
    return home().resolve("log");
  }

  /** The audit log, or with a number above 0, one of its older parts. */
  public Path auditLog(int number) {
    return home().resolve(number == 0 ? "audit.log" : "audit." + number + ".log");
  }

  /** The history that the status page shows, and the alerts that were sent; may be lost. */
  public Path history() {
    return home().resolve("history");
  }

  /** The times at which this node saw its member's revisions; may be lost. */
  public Path revisionTimes() {
    return home().resolve("revision-times");
  }

  /** Backups that are unpacked to read the history of keys; may be lost at any time. */
  public Path past() {
    return home().resolve("past");
  }

  /**
   * The backup store's ownership record as last read, with a secret signed link to read it again.
   */
  public Path ownerBookmark() {
    return home().resolve("owner.bookmark");
  }

  /**
   * A marker that etcd was started early, before the OSGi framework. It exists until that etcd has
   * a quorum.
   */
  public Path etcdFirst() {
    return home().resolve("etcd.first");
  }

  /** What this node remembers about the cluster that owns its backup store. */
  public Path storeOwner() {
    return home().resolve("owner");
  }

  /**
   * Records which backup history the cluster continues. Used by a companion, an e2d that runs
   * alongside an externally managed etcd; may be lost.
   */
  public Path companionHistory() {
    return home().resolve("companion-history.json");
  }

  /** The members of the external cluster that a companion runs alongside; may be lost. */
  public Path companionMembers() {
    return home().resolve("members.json");
  }

  /**
   * The backup that a companion unpacks if it reads no etcd data directory; may be lost at any
   * time.
   */
  public Path storedCopy() {
    return home().resolve("copy");
  }

  /** The OSGi framework's storage; may be lost at any time. */
  public Path cache() {
    return home().resolve("cache");
  }

  /** The values that {@code undelete} has overwritten, and the revisions of unfinished runs. */
  public Path undelete() {
    return home().resolve("undelete");
  }

  /** Member data that was moved aside. */
  public Path aside() {
    return home().resolve("aside");
  }

  /** Backups that are being unpacked, and prepared data that is not in use yet. */
  public Path restore() {
    return home().resolve("restore");
  }

  /** The database of a backup that this node and perhaps others are restoring. */
  public Path restoreDatabase() {
    return home().resolve("restore.db");
  }

  /** What the initial members of a restore have agreed on about leases; may be lost. */
  public Path restoreLeases() {
    return home().resolve("restore.leases");
  }

  /** The etcd user for the nodes, as agreed by the initial members of a restore; may be lost. */
  public Path restoreLogin() {
    return home().resolve("restore.login");
  }

  /**
   * The control socket: in {@link #home()}, or, if that path would be too long, in the temporary
   * directory with a name derived from the data directory.
   */
  public Path controlSocket() {
    Path inHome = home().resolve("control.sock");
    if (inHome.toString().getBytes(StandardCharsets.UTF_8).length <= MAX_SOCKET_PATH_LENGTH) {
      return inHome;
    }
    String user = System.getProperty("user.name", "user");
    return Path.of("/tmp", "e2d-" + user, digest(dataDir.toString()) + ".sock");
  }

  private static String digest(String text) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(hash, 0, 12);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }
}
