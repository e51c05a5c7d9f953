package sh.crit.e2d.vitals.internal.content;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.etcd.client.internal.EtcdClient;
import sh.crit.e2d.etcd.internal.EtcdConfig;
import sh.crit.e2d.internal.cluster.BootstrapRecord;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.etcd.client.EtcdRecords;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.Position;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.spi.http.Reply;
import sh.crit.e2d.testkit.etcd.RealEtcd;
import sh.crit.e2d.vitals.internal.stubs.GossipStub;
import sh.crit.e2d.vitals.internal.stubs.QuestionsStub;

/** A real etcd with its watch, whose gossip is a call of the other nodes of the test. */
final class ComparedNode implements GossipStub, QuestionsStub, AutoCloseable {
  final RealEtcd etcd;
  final EtcdRecords records;
  final ConsistencyMonitor watch;
  final Map<String, Responder> topics = new HashMap<>();
  final Map<String, Responder> securedTopics = new HashMap<>();
  final EtcdClient client = new EtcdClient(defaults());
  Runnable gossipChanged;
  long pid = 1;
  boolean alarmed;
  long now;

  private final List<ComparedNode> all;
  private final Path database;

  /** Stands in for etcd's files where only their names count, so that a test can replace them. */
  private final NodeFiles origin;

  private int received;

  ComparedNode(RealEtcd etcd, List<ComparedNode> all) {
    this.etcd = etcd;
    this.all = all;
    database = new NodeFiles(etcd.dataDir).database();
    records = client.records(database);
    origin = new NodeFiles(etcd.dataDir.resolveSibling(UUID.randomUUID().toString()));
    replace(origin.database());
    watch =
        new ConsistencyMonitor(
            new ConsistencyMonitor.Parts(
                client.cluster(),
                records,
                this,
                this,
                etcd.clientUrl,
                () -> pid,
                () -> alarmed,
                origin,
                () -> now));
  }

  private static EtcdConfig defaults() {
    return (EtcdConfig)
        Proxy.newProxyInstance(
            EtcdConfig.class.getClassLoader(),
            new Class<?>[] {EtcdConfig.class},
            (proxy, method, arguments) -> method.getReturnType().isArray() ? new String[0] : "");
  }

  void receiveDatabase() {
    replace(origin.database().resolveSibling("1-" + ++received + ".snap"));
    replace(origin.database());
  }

  private static void replace(Path file) {
    try {
      DurableFile.replaceUnsynced(file, "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Lets some seconds pass, and takes a turn. */
  void turn() {
    now += Duration.ofSeconds(6).toNanos();
    watch.turn();
  }

  Set<Long> compare() throws Exception {
    Future<Set<Long>> agreeing = watch.compare();
    turn();
    return agreeing.get();
  }

  void awaitFile(long revision) {
    await()
        .pollInterval(Duration.ofMillis(10))
        .atMost(Duration.ofMinutes(1))
        .until(() -> records.slice(Position.FIRST, Position.FIRST, 1, 1).revision() >= revision);
  }

  /** Overwrites bytes in the database file, which a running etcd has mapped. */
  void change(String from, String to) throws IOException {
    String content = Files.readString(database, ISO_8859_1);
    assertTrue(content.contains(from));
    try (RandomAccessFile file = new RandomAccessFile(database.toFile(), "rw")) {
      for (int at = content.indexOf(from); at >= 0; at = content.indexOf(from, at + 1)) {
        file.seek(at);
        file.write(to.getBytes(ISO_8859_1));
      }
    }
  }

  NodeInfo info() {
    Measurements none = Measurements.NONE;
    Measurements measurements =
        new Measurements(
            none.timers(),
            none.disk(),
            none.processor(),
            none.ram(),
            none.progress(),
            none.crashes(),
            List.of(),
            watch.comparison());
    return new NodeInfo(
        etcd.name,
        etcd.name,
        etcd.peerUrl,
        etcd.clientUrl,
        new HostPort("127.0.0.1", 1),
        3,
        "",
        NodeStatus.RUNNING,
        "",
        pid != 0,
        DataDescriptor.absent(),
        BootstrapRecord.NONE,
        Optional.empty(),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        0,
        Optional.empty(),
        Optional.of(measurements),
        Optional.empty(),
        Optional.empty());
  }

  @Override
  public List<PeerSighting> sightings() {
    return all.stream()
        .filter(node -> !node.equals(this))
        .map(node -> new PeerSighting(node.info(), now))
        .toList();
  }

  @Override
  public CompletableFuture<Reply> ask(NodeInfo peer, String topic, String text, Duration timeout) {
    Responder responder =
        all.stream()
            .filter(node -> node.etcd.name.equals(peer.name()))
            .findAny()
            .orElseThrow()
            .topics
            .get(topic);
    try {
      return CompletableFuture.completedFuture(
          responder == null
              ? Reply.of(Outcome.UNKNOWN, "")
              : Reply.of(Outcome.ANSWERED, responder.answer(text)));
    } catch (E2dException e) {
      return CompletableFuture.completedFuture(Reply.of(Outcome.REFUSED, e.getMessage()));
    }
  }

  @Override
  public Subscription answer(String topic, Asker asker, Responder responder) {
    (asker == Asker.ANYBODY ? topics : securedTopics).put(topic, responder);
    return () -> {};
  }

  @Override
  public Subscription onChange(Runnable listener) {
    gossipChanged = listener;
    return () -> {};
  }

  @Override
  public void publish(NodeInfo self) {}

  @Override
  public void seeds(List<HostPort> addresses) {}

  @Override
  public State state() {
    return new State(true, false, "");
  }

  @Override
  public void close() {
    watch.close();
    client.close();
  }
}
