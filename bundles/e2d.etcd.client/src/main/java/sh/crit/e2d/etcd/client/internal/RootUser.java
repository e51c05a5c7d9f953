package sh.crit.e2d.etcd.client.internal;

import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthGrpc.AuthBlockingStub;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserChangePasswordRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.PasswordFile;
import sh.crit.e2d.etcd.internal.tls.OwnEtcds;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.notice.WarningSource;
import sh.crit.e2d.transport.EtcdUser;

/**
 * etcd's user root, with a password from a file. Safe for use by several threads.
 *
 * <p>Once authentication is enabled, the file never changes the password in etcd: a secret that was
 * generated again by mistake would lock out every client that logs in as root.
 *
 * <p>If only the file has changed, or it is gone, the node goes on with the previous password until
 * it restarts, and warns. If the file is missing or empty at the start, the node refuses to start.
 */
final class RootUser implements WarningSource {
  private static final Logger LOGGER = LoggerFactory.getLogger(RootUser.class);
  private static final String ROOT = "root";
  private static final String EXISTS = "name already exists";

  /** Passwords are slow to hash on purpose, so the time of a reading may be too short. */
  private static final Duration TIME = Duration.ofSeconds(10);

  private final Path file;
  private final String ownUrl;
  private final EtcdUser user = new EtcdUser(ROOT, this::readPassword, true);
  private volatile String password = "";
  private volatile String fileProblem = "";
  private volatile long protectedCluster;

  RootUser(Path file, String ownUrl) {
    this.file = file;
    this.ownUrl = ownUrl;
  }

  EtcdUser user() {
    return user;
  }

  /** Keeps the previous password while the file is unusable. */
  private String readPassword() {
    try {
      password = PasswordFile.read(file);
      fileProblem = "";
    } catch (IOException e) {
      fileProblem = "etcd.rootPasswordFile: " + file + " is unusable: " + FileErrors.reason(e);
    }
    return password;
  }

  /**
   * Enables authentication in a cluster that this node's own member has answered for, once for each
   * cluster. A node is ready only after such a reading, so it is never ready before this. A standby
   * keeps the users of its primary until it takes over.
   */
  void protect(ClusterReading cluster, ChannelPool channels) throws E2dException {
    String wanted = readPassword();
    if (cluster.clusterId() != protectedCluster
        && cluster.endpoint().equals(ownUrl)
        && !OwnEtcds.isAt(ownUrl)) {
      // jetcd's client has no call that only logs in.
      if (channels.call(
          "etcd.auth-enable",
          ownUrl,
          Deadline.after(TIME),
          ErrorCode.NO_QUORUM,
          member -> enable(AuthGrpc.newBlockingStub(member.channel()), wanted))) {
        LOGGER.info("etcd's authentication is enabled now; the password of root is in {}", file);
      }
      protectedCluster = cluster.clusterId();
    }
  }

  /**
   * Returns false if authentication was enabled already. Several nodes may do this at once, or go
   * on where another has ended. One that is overtaken is refused, logs in, and begins again.
   */
  private boolean enable(AuthBlockingStub auth, String wanted) {
    if (isEnabled(auth, ROOT, wanted)) {
      return false;
    }
    if (wanted.isEmpty()) {
      throw Status.FAILED_PRECONDITION.withDescription(fileProblem).asRuntimeException();
    }
    AuthUserAddRequest add =
        AuthUserAddRequest.newBuilder().setName(ROOT).setPassword(wanted).build();
    if (!creates(() -> auth.userAdd(add))) {
      // Its password cannot be checked yet, and an unknown one would lock everybody out.
      auth.userChangePassword(
          AuthUserChangePasswordRequest.newBuilder().setName(ROOT).setPassword(wanted).build());
    }
    creates(() -> auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(ROOT).build()));
    auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT).build());
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
    return true;
  }

  /** Asks by a login, because etcd 3.4 has no call for it. */
  static boolean isEnabled(AuthBlockingStub auth, String name, String password) {
    try {
      auth.authenticate(
          AuthenticateRequest.newBuilder().setName(name).setPassword(password).build());
      return true;
    } catch (StatusRuntimeException e) {
      if (says(e, "authentication is not enabled")) {
        return false;
      }
      if (says(e, "authentication failed")) {
        return true;
      }
      throw e;
    }
  }

  private static boolean creates(Supplier<?> call) {
    try {
      var _ = call.get();
      return true;
    } catch (StatusRuntimeException e) {
      if (says(e, EXISTS)) {
        return false;
      }
      throw e;
    }
  }

  private static boolean says(StatusRuntimeException failure, String words) {
    return String.valueOf(failure.getStatus().getDescription()).contains(words);
  }

  @Override
  public List<String> warnings() {
    String problem = fileProblem;
    if (!problem.isEmpty()) {
      return List.of(problem);
    }
    return user.usesOtherThan(password)
        ? List.of(
            "etcd.rootPasswordFile: "
                + file
                + " has changed, but etcd still has the old password, which this node forgets"
                + " when it restarts; run etcdctl --user root user passwd root with the old"
                + " password, or put the old one back")
        : List.of();
  }
}
