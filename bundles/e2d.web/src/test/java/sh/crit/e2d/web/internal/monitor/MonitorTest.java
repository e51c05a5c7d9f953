package sh.crit.e2d.web.internal.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.web.internal.FakeSources;
import sh.crit.e2d.web.internal.alert.Alert;
import sh.crit.e2d.web.internal.alert.SentAlert;
import sh.crit.e2d.web.internal.alert.Webhook;
import sh.crit.e2d.web.internal.stubs.GossipStub;
import sh.crit.e2d.web.internal.stubs.QuestionsStub;

/** n1 leads and n2 is lost. n3 answers by a real instance, with the report that a test sets. */
@Tag("long")
class MonitorTest implements GossipStub, QuestionsStub {
  private static final Duration LONG = Duration.ofMinutes(1);

  @TempDir Path dir;
  private final FakeSources sources = new FakeSources();
  private final List<String> received = new CopyOnWriteArrayList<>();
  private final List<Responder> responders = new CopyOnWriteArrayList<>();
  private final AtomicBoolean outOfMemory = new AtomicBoolean();
  private volatile boolean secured;
  private HttpServer alertmanager;
  private Monitor monitor;

  @BeforeEach
  void listen() throws IOException {
    alertmanager = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    alertmanager.createContext(
        "/",
        exchange -> {
          received.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    alertmanager.start();
    sources.gossip = Optional.of(this);
    sources.questions = Optional.of(this);
  }

  private void start(NodeReport ofPeer) {
    new PeerReports(sources, Runnable::run, event -> {}, System::nanoTime).offer(ofPeer);
    URI url =
        URI.create("http://127.0.0.1:" + alertmanager.getAddress().getPort() + "/api/v2/alerts");
    Webhook webhook = new Webhook(url, "alertmanager", InstantSource.system());
    monitor =
        new Monitor(
            sources,
            new Monitor.Setup("1", new NodeFiles(dir), List.of(webhook), Duration.ZERO, true),
            InstantSource.system(),
            System::nanoTime);
    monitor.start();
    monitor.viewers().enter();
  }

  @AfterEach
  void close() {
    monitor.close();
    alertmanager.stop(0);
  }

  private static SentAlert claim(String topic, String cause) {
    return new SentAlert(5, new Alert(topic, "degraded", cause, "forged", "", "", "", "c1", "n3"));
  }

  @Test
  void onPlainGossipAPeerNeitherSilencesAnAlertNorWordsOne() {
    sources.healthProblems =
        List.of(
            new HealthProblem("forged", HealthProblem.Cause.CRASH_LOOP, "forged", "forged"),
            new HealthProblem("n3", HealthProblem.Cause.HUNG, "forged", "forged"));
    List<SentAlert> claims =
        List.of(
            claim(Alert.CLUSTER, "member-sick n3; member-lost n2"),
            claim(Alert.BACKUP, "backup-late"));
    sources.reports = List.of(new NodeStatusView.Report("n3", "backup-late"));
    start(new NodeReport("", 0, null, null, null, true, claims, "forged", null));

    await().atMost(LONG).until(() -> received.size() == 2);

    assertTrue(received.toString().contains("n2 is unreachable"), received.toString());
    assertTrue(received.toString().contains("Run the command on n3"), received.toString());
    assertTrue(received.toString().contains("n3 has an etcd that hangs"), received.toString());
    assertFalse(received.toString().contains("forged"), received.toString());
  }

  @Test
  void aMassDeletionIsAnAlertAndAnEventBesideThoseOfAnEarlierVersion() throws Exception {
    Instant now = Instant.now();
    Files.writeString(
        Files.createDirectories(new NodeFiles(dir).history()).resolve("events.jsonl"),
        """
        {"time":%s,"node":"n1","kind":"order","text":"defrag","detail":"","outcome":"done"}
        """
            .formatted(now.toEpochMilli()));
    secured = true;
    sources.deletions = List.of(FakeSources.deletion(7, 120, now, true));
    start(NodeReport.NONE);

    String history = monitor.history().orElseThrow();
    assertTrue(history.contains("defrag"), history);
    assertTrue(history.contains("«e2d undelete --namespace shop --at 7»"), history);
    await().atMost(LONG).until(() -> received.toString().contains("E2dMassDeletion"));
    await().atMost(LONG).until(() -> responders.get(1).answer("").contains("mass-deletion 127"));
    assertFalse(responders.get(1).answer("").contains("shop"));
  }

  @Test
  void neitherAnErrorNorAHistoryThatHangsKeepsAnAlertBack() throws Exception {
    Path events = Files.createDirectories(new NodeFiles(dir).history()).resolve("events.jsonl");
    assertEquals(0, new ProcessBuilder("mkfifo", events.toString()).start().waitFor());
    outOfMemory.set(true);
    sources.situation = 26;
    start(NodeReport.NONE);
    await().atMost(LONG).until(() -> received.toString().contains("n1 replaces its data"));

    await().atMost(LONG).until(() -> received.toString().contains("n2 is unreachable"));
    await()
        .atMost(LONG)
        .until(
            () -> monitor.warnings().toString().contains("the status page's history is blocked"));

    try (RandomAccessFile reader = new RandomAccessFile(events.toFile(), "rw")) {
      await().atMost(LONG).until(() -> monitor.warnings().isEmpty());
      assertEquals('\n', reader.read());
    }
  }

  @Override
  public CompletableFuture<Questions.Reply> ask(
      NodeInfo peer, String topic, String text, Duration timeout) {
    try {
      return CompletableFuture.completedFuture(
          Questions.Reply.of(Outcome.ANSWERED, responders.get(0).answer(text)));
    } catch (E2dException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public Subscription answer(String topic, Asker who, Responder responder) {
    responders.add(responder);
    return () -> {};
  }

  @Override
  public List<PeerSighting> sightings() {
    if (outOfMemory.getAndSet(false)) {
      throw new OutOfMemoryError("as the test wants");
    }
    return List.of(
        new PeerSighting(SampleCluster.info(3, NodeStatus.RUNNING, true), System.nanoTime()));
  }

  @Override
  public State state() {
    return new State(true, secured, "");
  }

  @Override
  public void publish(NodeInfo self) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void seeds(List<HostPort> addresses) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Subscription onChange(Runnable listener) {
    throw new UnsupportedOperationException();
  }
}
