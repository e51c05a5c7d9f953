package sh.crit.e2d.itests.harness;

import com.google.protobuf.ByteString;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLException;

/**
 * What a client needs to get into etcd.
 *
 * @param tls its certificates, if etcd demands some
 * @param user its name; empty if it does not log in
 */
public record Access(Optional<SslContext> tls, String user) {
  /** Without TLS and without a login. */
  public static final Access OPEN = new Access(Optional.empty(), "");

  /** The start of the keys that clients write. */
  public static final String PREFIX = "chaos/";

  /** The range of the keys with {@link #PREFIX} begins here. */
  public static final ByteString FIRST = ByteString.copyFromUtf8(PREFIX);

  /** That range ends before this key. */
  public static final ByteString BEHIND = ByteString.copyFromUtf8("chaos0");

  /** Uses the client's certificate that {@code e2d certs init} has made in a directory. */
  public static Access certified(Path pki) {
    try {
      SslContext tls =
          GrpcSslContexts.forClient()
              .trustManager(pki.resolve("ca.crt").toFile())
              .keyManager(pki.resolve("client.crt").toFile(), pki.resolve("client.key").toFile())
              .build();
      return new Access(Optional.of(tls), "");
    } catch (SSLException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the same certificates with another user. */
  public Access as(String other) {
    return new Access(tls, other);
  }

  public String password() {
    return "password-of-" + user;
  }
}
