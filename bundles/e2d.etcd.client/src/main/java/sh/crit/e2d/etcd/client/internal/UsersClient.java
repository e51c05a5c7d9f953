package sh.crit.e2d.etcd.client.internal;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthGrpc.AuthBlockingStub;
import io.etcd.jetcd.api.AuthRoleGetRequest;
import io.etcd.jetcd.api.AuthUserGetRequest;
import io.etcd.jetcd.api.AuthUserListRequest;
import io.etcd.jetcd.api.Permission;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.tls.ClientTls;
import sh.crit.e2d.internal.etcd.client.EtcdUsers;

/** Reads users and roles. Does not own its connections. */
final class UsersClient implements EtcdUsers {
  /** The smallest possible key. As the end of a range, it makes the range open-ended. */
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  /**
   * The user name for the login that tests whether authentication is enabled. It is a sentence,
   * because etcd logs the name of a failed login, where operators may see it.
   */
  private static final String NOBODY = "e2d asks whether authentication is enabled";

  private final ChannelPool channels;
  private final ClientTls port;

  UsersClient(ChannelPool channels, ClientTls port) {
    this.channels = channels;
    this.port = port;
  }

  @Override
  public boolean readsAllKeys(String endpoint, X509Certificate client, Duration deadline)
      throws E2dException {
    String user;
    try {
      user = port.user(client);
    } catch (IOException e) {
      // etcd would reject this certificate.
      return false;
    }
    return channels.call(
        "etcd.roles",
        endpoint,
        Deadline.after(deadline),
        ErrorCode.NO_QUORUM,
        member -> readsAllKeys(AuthGrpc.newBlockingStub(member.channel()), user));
  }

  private static boolean readsAllKeys(AuthBlockingStub auth, String user) {
    return !RootUser.isEnabled(auth, NOBODY, "")
        || roles(auth, user).stream().anyMatch(role -> isForAllKeys(auth, role));
  }

  /**
   * Returns a user's roles, or none if the user does not exist. Checks the user list first, because
   * etcd returns the same error whether the requested user or the calling user is unknown.
   */
  private static List<String> roles(AuthBlockingStub auth, String user) {
    return auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersList().contains(user)
        ? auth.userGet(AuthUserGetRequest.newBuilder().setName(user).build()).getRolesList()
        : List.of();
  }

  private static boolean isForAllKeys(AuthBlockingStub auth, String role) {
    return role.equals("root")
        || auth
            .roleGet(AuthRoleGetRequest.newBuilder().setRole(role).build())
            .getPermList()
            .stream()
            .filter(each -> each.getPermType() != Permission.Type.WRITE)
            .filter(each -> each.getKey().isEmpty() || each.getKey().equals(ZERO))
            .anyMatch(each -> each.getRangeEnd().equals(ZERO));
  }
}
