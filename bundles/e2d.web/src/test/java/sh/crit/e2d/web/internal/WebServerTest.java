package sh.crit.e2d.web.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.testkit.net.FreePorts;
import sh.crit.e2d.transport.tls.PortRules;
import sh.crit.e2d.web.internal.monitor.Monitor;
import sh.crit.e2d.web.internal.monitor.Viewers;

/** Over real HTTP, with a fake e2d process. */
class WebServerTest {
  private static final Duration NOT_CACHED = Duration.ZERO;

  private final FakeSources sources = new FakeSources();
  private final HttpClient client = HttpClient.newHttpClient();
  private WebServer server;
  private Monitor monitor;
  @TempDir Path dir;

  private void serve(Duration cached) {
    serve(new HostPort("127.0.0.1", FreePorts.next()), cached);
  }

  private void serve(HostPort address, Duration cached) {
    monitor =
        new Monitor(
            sources,
            new Monitor.Setup("1.2.3", new NodeFiles(dir), List.of(), Duration.ZERO, false),
            InstantSource.system(),
            System::nanoTime);
    monitor.start();
    PageAccess access =
        new PageAccess(
            new PageTokens(Optional::empty, "", InstantSource.system()),
            new KeyReaders(sources, System::nanoTime),
            PortRules.ofClients(List.of()),
            true);
    Routes routes =
        new Routes(
            new MonitoringResponses(sources, "1.2.3", cached),
            monitor,
            access,
            new UsageAnswers(sources));
    server =
        new WebServer(
            "listen.web",
            WebServer.plain(address),
            exchange -> routes.serve(exchange, true),
            Duration.ofMillis(50));
    server.start();
  }

  @AfterEach
  void close() {
    if (server != null) {
      server.close();
      monitor.close();
    }
  }

  private HttpResponse<String> ask(String method, String path) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + server.address().orElseThrow().getPort() + path);
    return client.send(
        HttpRequest.newBuilder(uri).method(method, BodyPublishers.noBody()).build(),
        BodyHandlers.ofString());
  }

  private HttpResponse<String> get(String path) throws Exception {
    return ask("GET", path);
  }

  @Test
  void healthDependsOnTheChecks() throws Exception {
    serve(NOT_CACHED);
    sources.healthy = true;
    assertEquals(200, get("/health").statusCode());
    assertEquals(
        "{\"healthy\":true,\"checks\":[{\"name\":\"quorum\",\"passed\":true,\"detail\":\"it"
            + " is\"}],\"sickness\":\"\","
            + "\"assessment\":{\"condition\":\"\",\"writes\":\"\",\"data\":\"\",\"action\":\"\",\"cause\":\"\",\"problem\":\"\",\"rpo\":\"\"},"
            + "\"pending\":[]}\n",
        get("/health").body());

    sources.healthy = false;
    assertEquals(503, get("/health").statusCode());
    sources.there = false;
    assertEquals(503, get("/health").statusCode());
    assertTrue(get("/health").body().contains("is not active"), get("/health").body());
  }

  @Test
  void onlyAVotingMemberIsReady() throws Exception {
    serve(NOT_CACHED);
    for (NodeStatus state : NodeStatus.values()) {
      sources.state = state;
      int expected = state == NodeStatus.RUNNING ? 200 : 503;
      assertEquals(expected, get("/ready").statusCode(), state.name());
    }
    assertTrue(get("/ready").body().contains("\"waitingFor\":[\"n2\"]"), get("/ready").body());
    sources.state = NodeStatus.DEGRADED;
    for (String reason : List.of(NodeStatus.PASSWORD_REFUSED, NodeStatus.OLDER_CLUSTER_STOPPED)) {
      sources.reason = reason;
      assertEquals(200, get("/ready").statusCode(), reason);
    }
    sources.there = false;
    assertEquals(503, get("/ready").statusCode());
  }

  @Test
  void metricsIncludeMembersBackupsAndEtcd() throws Exception {
    serve(NOT_CACHED);
    HttpResponse<String> answer = get("/metrics");
    assertTrue(
        answer.headers().firstValue("Content-Type").orElse("").startsWith("text/plain"),
        answer.headers().toString());
    List<String> lines = answer.body().lines().toList();
    for (String line :
        List.of(
            "e2d_info{cluster=\"c1\",etcd_version=\"3.5.30\",node=\"n1\",version=\"1.2.3\"} 1",
            "e2d_core_active 1.0",
            "e2d_state{state=\"RUNNING\"} 1.0",
            "e2d_state{state=\"WAITING\"} 0.0",
            "e2d_members{role=\"LEADER\"} 1.0",
            "e2d_members_by_status{status=\"UNREACHABLE\"} 1.0",
            "e2d_leader 1.0",
            "e2d_etcd_up 1.0",
            "e2d_etcd_db_size_bytes 4096.0",
            "e2d_check_passed{check=\"quorum\"} 1.0",
            "e2d_certificate_expiry_time_seconds{certificate=\"server\"} 1.893456E9",
            "e2d_certificate_problem{certificate=\"server\"} 0.0",
            "e2d_backup_configured 1.0",
            "e2d_backup_failing 0.0",
            "e2d_backup_warnings 2.0",
            "e2d_backup_time_seconds 1.7672256E9",
            "e2d_backup_verified_time_seconds 1.7671392E9",
            "e2d_backup_current_time_seconds 1.767312E9",
            "e2d_last_decision_round 17.0")) {
      assertTrue(lines.contains(line), line + " is not in\n" + answer.body());
    }
    assertFalse(answer.body().contains("drilled"), answer.body());

    sources.backups = false;
    sources.there = false;
    assertTrue(get("/metrics").body().contains("e2d_core_active 0.0"), get("/metrics").body());
    assertTrue(get("/metrics").body().contains("e2d_backup_configured 0.0"));
  }

  @Test
  void prometheusAcceptsTheMetrics() throws Exception {
    assumeTrue(there("promtool"), "promtool is not installed");
    serve(NOT_CACHED);
    Process check =
        new ProcessBuilder("promtool", "check", "metrics").redirectErrorStream(true).start();
    try (var out = check.getOutputStream()) {
      out.write(get("/metrics").body().getBytes(StandardCharsets.UTF_8));
    }
    String said = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, check.waitFor(), said);
    assertEquals("", said);
  }

  private static boolean there(String program) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
  }

  @Test
  void otherPathsAndMethodsAreRejected() throws Exception {
    serve(NOT_CACHED);
    for (String path :
        List.of("/none.js", "/../page/page.js", "/%2e%2e/META-INF/MANIFEST.MF", "/page.js/")) {
      assertEquals(404, get(path).statusCode(), path);
    }
    assertEquals(405, ask("POST", "/").statusCode());
    assertEquals(
        "the available paths are /, /health, /ready, /metrics\n", get("/metrics/x").body());
    assertEquals(405, ask("POST", "/health").statusCode());
    assertEquals("GET, HEAD", ask("POST", "/health").headers().firstValue("Allow").orElse(""));
    assertEquals(200, ask("HEAD", "/health").statusCode());
    assertEquals("", ask("HEAD", "/health").body());
  }

  @Test
  void theStreamSendsEachChangeAndNoMorePagesThanTheLimit() throws Exception {
    serve(NOT_CACHED);
    URI events =
        URI.create("http://127.0.0.1:" + server.address().orElseThrow().getPort() + "/events");
    try (Stream<String> stream =
        client.send(HttpRequest.newBuilder(events).build(), BodyHandlers.ofLines()).body()) {
      Iterator<String> overviews = stream.filter(line -> line.startsWith("data: {")).iterator();
      skipTo(overviews, "n2 is unreachable");
      sources.there = false;
      skipTo(overviews, "e2d is starting");

      IntStream.range(1, Viewers.MAX).forEach(i -> assertTrue(monitor.viewers().enter()));
      assertEquals(503, get("/events").statusCode());
      assertEquals(200, get("/metrics").statusCode());
    }
    await("the closed page to free its place")
        .atMost(Duration.ofMinutes(1))
        .until(monitor.viewers()::enter);
  }

  /** Fails when the stream ends. */
  private static void skipTo(Iterator<String> overviews, String words) {
    String overview = "";
    while (!overview.contains(words)) {
      overview = overviews.next();
    }
  }

  @Test
  void answersAreCached() throws Exception {
    serve(Duration.ofHours(1));
    for (int i = 0; i < 20; i++) {
      assertEquals(200, get("/health").statusCode());
    }
    assertEquals(1, sources.healthAsked.get());
  }

  @Test
  void anAddressInUseIsTriedAgain() throws IOException {
    try (ServerSocket other =
        new ServerSocket(FreePorts.next(), 1, InetAddress.getLoopbackAddress())) {
      serve(new HostPort("127.0.0.1", other.getLocalPort()), NOT_CACHED);
      String problem = server.problem().orElseThrow();
      assertTrue(problem.contains("127.0.0.1:" + other.getLocalPort()), problem);
      assertTrue(problem.contains("cannot listen on"), problem);
    }
    await().atMost(Duration.ofMinutes(1)).until(() -> server.problem().isEmpty());
    assertTrue(server.address().isPresent());
  }
}
