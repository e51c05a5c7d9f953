package sh.crit.e2d.testkit.cloud;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.File;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.http.HttpApi;
import sh.crit.e2d.spi.http.Reply;
import sh.crit.e2d.testkit.etcd.RealEtcd;
import sh.crit.e2d.testkit.net.FreePorts;
import sh.crit.e2d.testkit.net.TestPki;

/** A kube-apiserver with its etcd on loopback, without controllers and kubelets. */
public final class RealApiServer implements AutoCloseable {
  private static final String ADMIN = UUID.randomUUID().toString();

  public final int port = FreePorts.next();
  public final Path caCert;
  private final HttpApi http = new HttpApi("test");
  private final RealEtcd etcd;
  private final Process process;
  private final Path log;

  /** The program on PATH. */
  public static Optional<Path> program() {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
        .map(directory -> Path.of(directory, "kube-apiserver"))
        .filter(Files::isExecutable)
        .findFirst();
  }

  public RealApiServer(Path dir) throws Exception {
    TestPki pki = new TestPki(dir);
    pki.issue("api", TestPki.Form.SEC1_EC);
    caCert = pki.caCert;
    http.trust(caCert);
    Path tokens = Files.writeString(dir.resolve("tokens"), ADMIN + ",admin,1,system:masters\n");
    log = dir.resolve("api.log");
    etcd = new RealEtcd("etcd", dir, "http").foundAlone();
    process =
        new ProcessBuilder(
                program().orElseThrow().toString(),
                "--etcd-servers=" + etcd.clientUrl,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--secure-port=" + port,
                "--tls-cert-file=" + pki.cert("api"),
                "--tls-private-key-file=" + pki.key("api"),
                "--token-auth-file=" + tokens,
                "--authorization-mode=RBAC",
                "--service-account-issuer=test",
                "--service-account-key-file=" + pki.cert("api"),
                "--service-account-signing-key-file=" + pki.key("api"),
                "--service-cluster-ip-range=10.96.0.0/24")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
  }

  public void awaitReady() throws IOException {
    await()
        .atMost(Duration.ofMinutes(3))
        .ignoreException(E2dException.class)
        .until(() -> !process.isAlive() || send("GET", "/readyz", "").ok());
    assertTrue(process.isAlive(), Files.readString(log));
  }

  /** Returns the text of a kubeconfig for the administrator. */
  public String kubeconfig() {
    return """
    apiVersion: v1
    kind: Config
    clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: "%s"}}]
    users: [{name: admin, user: {token: "%s"}}]
    contexts: [{name: test, context: {cluster: test, user: admin}}]
    current-context: test
    """
        .formatted(port, caCert, ADMIN);
  }

  /** Asks as an administrator; the body is YAML or JSON, and must have only known fields. */
  public Reply send(String method, String path, String body) throws E2dException {
    String url = "https://127.0.0.1:" + port + path + "?fieldValidation=Strict";
    String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/yaml";
    return http.ask(
        HttpApi.authorized(url, "token", ADMIN)
            .header("Content-Type", type)
            .header("Accept", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build(),
        Duration.ofSeconds(60));
  }

  /** The same for what must succeed without a warning. */
  public JsonObject must(String method, String path, String body) throws E2dException {
    Reply reply = send(method, path, body);
    assertTrue(reply.ok(), path + ": " + reply.body());
    assertEquals(Optional.empty(), reply.header("Warning"), path);
    return JsonParser.parseString(reply.body()).getAsJsonObject();
  }

  @Override
  public void close() {
    http.close();
    process.destroyForcibly().onExit().join();
    etcd.close();
  }
}
