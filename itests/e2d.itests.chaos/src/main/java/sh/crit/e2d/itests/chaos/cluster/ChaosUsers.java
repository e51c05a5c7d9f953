package sh.crit.e2d.itests.chaos.cluster;

import static sh.crit.e2d.itests.harness.EtcdConnection.timed;

import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthRoleGrantPermissionRequest;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.Permission;
import io.grpc.Channel;
import java.time.Duration;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.EtcdConnection;

/** Makes etcd's users. */
public final class ChaosUsers {
  public static final String ROOT = "root";

  /** The user of the clients, who may use only their keys. */
  public static final String APPLICATION = "application";

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private ChaosUsers() {}

  public static void addApplication(EtcdConnection etcd) {
    Permission.Builder keys =
        Permission.newBuilder()
            .setPermType(Permission.Type.READWRITE)
            .setKey(Access.FIRST)
            .setRangeEnd(Access.BEHIND);
    add(etcd, APPLICATION);
    etcd.call(c ->
        auth(c)
            .roleGrantPermission(
                AuthRoleGrantPermissionRequest.newBuilder()
                    .setName(APPLICATION)
                    .setPerm(keys)
                    .build()));
  }

  /** Makes both users, and switches authentication on. */
  static void enable(EtcdConnection etcd) {
    add(etcd, ROOT);
    addApplication(etcd);
    etcd.call(c -> auth(c).authEnable(AuthEnableRequest.getDefaultInstance()));
  }

  /** Adds a user with a role of the same name. */
  private static void add(EtcdConnection etcd, String name) {
    String password = Access.OPEN.as(name).password();
    etcd.call(c -> auth(c).roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build()));
    etcd.call(c ->
        auth(c)
            .userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(password).build()));
    etcd.call(c ->
        auth(c)
            .userGrantRole(
                AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build()));
  }

  private static AuthGrpc.AuthBlockingStub auth(Channel channel) {
    return timed(AuthGrpc.newBlockingStub(channel), PATIENCE);
  }
}
