package sh.crit.e2d.itests.chaos.pods;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.testkit.net.FreePorts;

/** A real API server and controller manager on the bridge. They end with the namespaces. */
final class ControlPlane {
  static final String ADDRESS = "10.77.0.254";
  static final String NAMESPACE = "shop";
  static final String CORE = "/api/v1/namespaces/" + NAMESPACE;
  static final String APPS = "/apis/apps/v1/namespaces/" + NAMESPACE;

  /** The addresses of Services lie on the bridge too, so that pods need no route. */
  private static final String SERVER =
      """
      --etcd-servers=%s --secure-port=%d --bind-address=%s --advertise-address=%3$s
      --endpoint-reconciler-type=none --service-cluster-ip-range=10.77.0.192/27
      --tls-cert-file=api.crt --tls-private-key-file=api.key --token-auth-file=tokens
      --authorization-mode=RBAC --service-account-issuer=test
      --service-account-key-file=api.crt --service-account-signing-key-file=api.key\
      """;

  /** The controller of nodes is left out, because it would miss the kubelet's heartbeats. */
  private static final String CONTROLLERS =
      """
      --kubeconfig=kubeconfig --secure-port=0 --leader-elect=false --root-ca-file=api.crt
      --controllers=statefulset,disruption,endpointslice,job,garbagecollector,pvc-protection,\
      serviceaccount,root-ca-cert-publisher\
      """;

  private static final String KUBECONFIG =
      """
      apiVersion: v1
      kind: Config
      clusters: [{name: test, cluster: {server: "%s", certificate-authority: api.crt}}]
      users: [{name: admin, user: {token: "%s"}}]
      contexts: [{name: test, context: {cluster: test, user: admin, namespace: %s}}]
      current-context: test
      """;

  final int port = FreePorts.next();

  private final String url = "https://" + ADDRESS + ":" + port;
  private final String token = UUID.randomUUID().toString();
  private final Path dir;
  private final Journal journal;
  private final HttpClient http;

  /** Starts the programs that are on PATH, and returns when the controllers work. */
  ControlPlane(Path home, Path dir, Journal journal) throws IOException, GeneralSecurityException {
    this.dir = Files.createDirectories(dir);
    this.journal = journal;
    Commands.run(
        List.of("env", "-C", dir.toString()),
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=kubernetes"
            + " -keyout api.key -out api.crt -addext subjectAltName=IP:"
            + ADDRESS);
    Files.writeString(dir.resolve("tokens"), token + ",admin,1,system:masters\n");
    Files.writeString(dir.resolve("kubeconfig"), KUBECONFIG.formatted(url, token, NAMESPACE));
    http =
        HttpClient.newBuilder()
            .proxy(HttpClient.Builder.NO_PROXY)
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(trust())
            .build();
    startAll(home);
  }

  private void startAll(Path home) throws IOException {
    String store = "http://127.0.0.1:" + FreePorts.next();
    start(
        home + "/etcd/etcd",
        "--unsafe-no-fsync --listen-client-urls=%s --advertise-client-urls=%1$s".formatted(store)
            + " --listen-peer-urls=http://127.0.0.1:"
            + FreePorts.next());
    start("kube-apiserver", SERVER.formatted(store, port, ADDRESS));
    journal.await(
        "the API server",
        () ->
            ask("GET", "/readyz", "")
                .handle((answer, e) -> e == null && answer.statusCode() == 200)
                .join());
    start("kube-controller-manager", CONTROLLERS);
    send(
        "POST",
        "/api/v1/namespaces",
        "metadata: {name: %s, labels: {pod-security.kubernetes.io/enforce: restricted}}"
            .formatted(NAMESPACE));
    journal.await("the controllers", () -> find(CORE + "/configmaps/kube-root-ca.crt").isPresent());
    journal.say(
        "Kubernetes "
            + get("/version").text("gitVersion")
            + ", helm "
            + helm(List.of("version", "--short")).strip());
  }

  private SSLContext trust() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    try (InputStream in = Files.newInputStream(dir.resolve("api.crt"))) {
      store.setCertificateEntry(
          "api", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    TrustManagerFactory managers = TrustManagerFactory.getInstance("PKIX");
    managers.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, managers.getTrustManagers(), null);
    return context;
  }

  private void start(String program, String flags) throws IOException {
    Path log = dir.resolve(Path.of(program).getFileName() + ".log");
    ProcessBuilder builder = new ProcessBuilder(program).directory(dir.toFile());
    builder.command().addAll(List.of(flags.split("\\s+", -1)));
    builder.environment().clear();
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    journal.aside(() -> fail(program + " ended with " + process.waitFor() + "; see " + log));
  }

  /** Runs helm, which must succeed, and knows no other cluster than this one. */
  String helm(List<String> words) {
    List<String> line =
        new ArrayList<>(List.of("env", "-i", "PATH=" + System.getenv("PATH"), "HOME=" + dir));
    line.addAll(List.of("helm", "--kubeconfig", dir + "/kubeconfig"));
    line.addAll(words);
    Commands.Result result = Commands.attempt(line);
    assertEquals(0, result.exit(), result.output());
    return result.output();
  }

  Manifest get(String path) {
    return send("GET", path, "");
  }

  Optional<Manifest> find(String path) {
    return attempt("GET", path, "");
  }

  /** Asks as an administrator. The body is YAML, or for PATCH a strategic merge patch. */
  Manifest send(String method, String path, String body) {
    return attempt(method, path, body)
        .orElseThrow(() -> new AssertionError(method + " " + path + ": absent or in conflict"));
  }

  /** Returns nothing if the object is gone, or another has taken its name. */
  Optional<Manifest> attempt(String method, String path, String body) {
    HttpResponse<String> answer = ask(method, path, body).join();
    int code = answer.statusCode();
    if (code == 404 || code == 409 || (code == 422 && answer.body().contains("metadata.uid"))) {
      return Optional.empty();
    }
    assertEquals(2, code / 100, method + " " + path + ": " + answer.body());
    return Optional.of(Manifest.parse(answer.body()));
  }

  /** Tells each state of each object at a path, and whether the object still exists. */
  void watch(String path, BiConsumer<Manifest, Boolean> listener) {
    HttpRequest request =
        request("GET", path + "?watch=1&resourceVersion=0&timeoutSeconds=86400", "");
    journal.aside(() -> {
      try (Stream<String> lines = http.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
        lines
            .map(Manifest::parse)
            .forEach(event ->
                listener.accept(event.at("object"), !event.text("type").equals("DELETED")));
      }
      fail("the watch of " + path + " has ended");
    });
  }

  private CompletableFuture<HttpResponse<String>> ask(String method, String path, String body) {
    return http.sendAsync(request(method, path, body), HttpResponse.BodyHandlers.ofString());
  }

  private HttpRequest request(String method, String path, String body) {
    String type = method.equals("PATCH") ? "strategic-merge-patch+json" : "yaml";
    return HttpRequest.newBuilder(URI.create(url + path))
        .header("Authorization", "Bearer " + token)
        .header("Content-Type", "application/" + (body.isEmpty() ? "json" : type))
        .timeout(Duration.ofMinutes(1))
        .method(method, HttpRequest.BodyPublishers.ofString(body))
        .build();
  }
}
