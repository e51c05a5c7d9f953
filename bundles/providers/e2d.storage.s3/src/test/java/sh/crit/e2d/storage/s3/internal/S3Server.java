package sh.crit.e2d.storage.s3.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.http.Proxies;
import sh.crit.e2d.testkit.cloud.RealS3;
import software.amazon.awssdk.services.s3.S3Client;

/** A real S3 server, one for all tests of this JVM. */
public final class S3Server implements AutoCloseable {
  static final Map<String, String> ENVIRONMENT =
      Map.of("E2D_AWS_ACCESS_KEY", RealS3.KEY, "E2D_AWS_SECRET_KEY", RealS3.SECRET);

  private final Path directory;
  private final RealS3 server;

  private S3Server() throws IOException {
    directory = Files.createTempDirectory("e2d-s3");
    server = new RealS3(directory, Path.of("target/s3-server.log"));
  }

  int port() {
    return server.port();
  }

  static URI endpoint(int port) {
    return URI.create("http://127.0.0.1:" + port);
  }

  S3Settings settings() throws E2dException {
    return S3Settings.of("", server.endpoint().toString(), true)
        .withTimeout(Duration.ofSeconds(10));
  }

  /** Makes a bucket that no other test has. */
  String bucket() throws E2dException {
    String name = "b" + UUID.randomUUID();
    admin(s3 -> s3.createBucket(r -> r.bucket(name)));
    return name;
  }

  S3Store open(String url, S3Settings settings) throws E2dException {
    return S3Store.open(
        Location.parse(url),
        settings,
        ENVIRONMENT,
        new S3Connection(new Proxies(Map.of())),
        Clock.systemUTC());
  }

  <T> T admin(Function<S3Client, T> action) throws E2dException {
    try (S3Bucket bucket =
        new S3Bucket(
            Location.parse("s3://admin"),
            settings(),
            ENVIRONMENT,
            new S3Connection(new Proxies(Map.of())),
            Clock.systemUTC())) {
      return bucket.call("", action);
    }
  }

  /** The uploads that are neither complete nor given up. */
  List<String> pending(String bucket) throws E2dException {
    return admin(s3 ->
        s3.listMultipartUploads(r -> r.bucket(bucket)).uploads().stream()
            .map(u -> u.key())
            .toList());
  }

  @Override
  public void close() throws IOException {
    server.close();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** Gives the server to tests that have it as a parameter. */
  public static final class Extension implements ParameterResolver {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == S3Server.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return context
          .getRoot()
          .getStore(ExtensionContext.Namespace.GLOBAL)
          .getOrComputeIfAbsent(S3Server.class, type -> start(), S3Server.class);
    }

    private static S3Server start() {
      try {
        return new S3Server();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
