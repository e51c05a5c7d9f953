package sh.crit.e2d.etcd.restore.internal;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthUserAddRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.common.files.PasswordFile;
import sh.crit.e2d.etcd.client.internal.ChannelPool;
import sh.crit.e2d.etcd.client.internal.Deadline;
import sh.crit.e2d.etcd.internal.EtcdConfig;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.etcd.restore.internal.writer.UserRecords;
import sh.crit.e2d.internal.etcd.data.Bytes;

/** The user as which this node logs in to etcd with a password. */
final class NodeLogin {
  static final NodeLogin NONE = new NodeLogin("", () -> "");

  private static final String OPERATION = "etcd.login";

  private final String name;
  private final Secret password;

  private interface Secret {
    String read() throws IOException;
  }

  private NodeLogin(String name, Secret password) {
    this.name = name;
    this.password = password;
  }

  static NodeLogin of(EtcdConfig config) {
    String file = Objects.toString(config.rootPasswordFile(), "").strip();
    return file.isEmpty()
        ? new NodeLogin(Objects.toString(config.user(), "").strip(), config::password)
        : new NodeLogin("root", () -> PasswordFile.read(Path.of(file)));
  }

  /** Returns the user's name; empty if there is no user. */
  String name() {
    return name;
  }

  /**
   * Uses a temporary etcd to create the user's record, so that the password is hashed the way etcd
   * does it.
   */
  Optional<Bytes> hash(TemporaryEtcdRunner scratches, Path workDir) throws E2dException {
    if (name.isEmpty()) {
      return Optional.empty();
    }
    try (TemporaryEtcdHandle temporary = scratches.runEmpty(workDir)) {
      AuthUserAddRequest add =
          AuthUserAddRequest.newBuilder().setName(name).setPassword(password.read()).build();
      try (ChannelPool channels = new ChannelPool(PemFiles.NONE)) {
        channels.call(
            OPERATION,
            temporary.endpoint(),
            Deadline.after(Duration.ofMinutes(1)),
            ErrorCode.FAILED,
            member -> AuthGrpc.newBlockingStub(member.channel()).userAdd(add));
      }
      return UserRecords.get(temporary.finish(), name).map(Bytes::of);
    } catch (IOException | CorruptDataException e) {
      throw new E2dException(
          ErrorCode.FAILED,
          OPERATION,
          name,
          "the password of " + name + " cannot be hashed: " + e.getMessage(),
          e);
    }
  }
}
