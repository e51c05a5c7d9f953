package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonElement;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.StatusRuntimeException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Distribution;
import sh.crit.e2d.itests.harness.Loopback;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Pki;
import sh.crit.e2d.itests.harness.Ports;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * The jobs for which people run e2d, with etcd 3.6, TLS and the default timeouts. The configuration
 * is that of {@code docs/start/production.md}, with a directory as the store. CI always runs this
 * class, so it fails instead of skipping if something is missing.
 */
@Tag("long")
@Slots(Slots.CLUSTER)
class MainJobsIT {
  private static final String MINOR = "3.6";
  private static final String NEW_HOST = "127.0.0.4";
  private static final List<String> HOSTS =
      List.of("127.0.0.1", "127.0.0.2", "127.0.0.3", NEW_HOST);
  private static final String PREFIX = "/app/";

  @TempDir Path dir;
  private final Ports ports = Ports.free(HOSTS);
  private final List<Node> nodes = new ArrayList<>();
  private final Map<String, String> acknowledged = new TreeMap<>();
  private long lastRevision;
  private EtcdBinaries binaries;
  private Pki pki;
  private URI store;

  @BeforeEach
  void prepare() throws Exception {
    binaries = new EtcdBinaries(Path.of(Distribution.etcd(MINOR)));
    assertTrue(
        Files.isExecutable(binaries.etcd()),
        "the appliance has no etcd " + MINOR + "; build it with -Pfull");
    store = Files.createDirectory(dir.resolve("store")).resolve("etcd.snapshot").toUri();
    pki = Pki.create(dir.resolve("pki"), "--hosts", HOSTS.get(0));
  }

  @AfterEach
  void close() {
    nodes.forEach(Node::close);
  }

  /**
   * One cluster goes through all three jobs, because starting appliances costs most of the time.
   */
  @Test
  void aClusterIsBootstrappedAndOutlivesOneMachineAndThenAll() throws Exception {
    ThreeNodes.HOSTS.forEach(this::add);
    configureCluster();
    nodes.forEach(Node::run);
    String bootstrapped = awaitWhole();
    writeToEach("after the founding");
    assertEachHasAllWrites();

    replaceTheLeadersMachine();
    assertEquals(bootstrapped, awaitWhole());
    writeToEach("after the replacement");
    assertEachHasAllWrites();

    awaitStored();
    nodes.forEach(Node::powerOff);
    for (Node node : nodes) {
      node.wipe();
      node.run();
    }
    assertNotEquals(bootstrapped, awaitWhole());
    writeToEach("after the restore");
    assertEachHasAllWrites();
  }

  @Test
  void aCompanionBacksUpAPlainEtcdAndItsExportHasAllWrites() throws Exception {
    Node companion = add(HOSTS.get(0));
    try (RealEtcd etcd = plainEtcd("plain")) {
      etcd.foundAlone().awaitServing();
      write(etcd.clientUrl, "in the backup");
      companion.asCompanion(
          """
          companion: {endpoints: [%1$s], caCert: %2$s/ca.crt, cert: %2$s/client.crt, key: %2$s/client.key}
          snapshot: {file: "%3$s"}
          """
              .formatted(etcd.clientUrl, pki.dir(), store));
      companion.run();
      companion.awaitFirstBackup();
      assertVersion(etcd.clientUrl);
      write(etcd.clientUrl, "in the changes");
      awaitStored();
      companion.close();
    }

    String file = dir.resolve("export.db").toString();
    companion.e2d("snapshot", "export", "--file", file).orFail();

    try (RealEtcd etcd = plainEtcd("restored")) {
      etcd.tool(
          "etcdutl",
          "snapshot",
          "restore",
          file,
          "--data-dir=" + etcd.dataDir,
          "--name=" + etcd.name,
          "--initial-cluster=" + etcd.initialMember(),
          "--initial-advertise-peer-urls=" + etcd.peerUrl);
      etcd.foundAlone().awaitServing();
      write(etcd.clientUrl, "after the restore");
      assertHasAllWrites(etcd.clientUrl);
    }
  }

  private RealEtcd plainEtcd(String name) {
    return new RealEtcd(binaries, name, dir.resolve(name), "https")
        .with("--cert-file=" + pki.file("server.crt"))
        .with("--key-file=" + pki.file("server.key"))
        .with("--trusted-ca-file=" + pki.file("ca.crt"))
        .with("--client-cert-auth");
  }

  private Node add(String host) {
    Node node = Node.of(dir.resolve(host), new Loopback(host, ports), "");
    nodes.add(node);
    return node;
  }

  private void configureCluster() {
    List<String> peers = nodes.stream().map(Node::address).toList();
    for (Node node : nodes) {
      node.configureOnly(
          """
          apiVersion: e2d.crit.sh/v1beta1
          name: n%1$d
          host: %2$s
          dataDir: %3$s
          listen: {client: "%2$s:%4$d", peer: "%2$s:%5$d", gossip: "%2$s:%6$d"}
          cluster: {size: 3}
          discovery: {initialPeers: %7$s}
          tls: {caCert: %8$s/ca.crt, caKey: %8$s/ca.key}
          snapshot: {file: "%9$s", interval: auto, drillInterval: 24h, encryption: true}
          """
              .formatted(
                  HOSTS.indexOf(node.address()) + 1,
                  node.address(),
                  node.dataDir(),
                  ports.client(),
                  ports.peer(),
                  ports.gossip(),
                  peers,
                  pki.dir(),
                  store));
    }
  }

  /** Follows {@code docs/repair/machine-lost.md}, and gives no order. */
  private void replaceTheLeadersMachine() throws Exception {
    Node leader =
        await("a leader")
            .until(() -> nodes.stream().filter(this::leads).findFirst(), Optional::isPresent)
            .orElseThrow();
    leader.powerOff();
    leader.close();
    nodes.remove(leader);
    writeToEach("while a machine is missing");
    Node replacement = add(NEW_HOST);
    configureCluster();
    replacement.run();
  }

  private boolean leads(Node node) {
    StatusResponse status = etcdStatus(url(node));
    return status.getLeader() == status.getHeader().getMemberId();
  }

  /** Waits until exactly these nodes are the healthy voters of one cluster, and returns its ID. */
  private String awaitWhole() {
    nodes.forEach(node -> node.awaitServing(3));
    String id = nodes.get(0).reports("clusterId");
    for (Node node : nodes) {
      await(node.address() + " to be healthy")
          .ignoreException(IllegalStateException.class)
          .untilAsserted(() -> assertHealthy(node));
      assertEquals(id, node.reports("clusterId"));
      assertVersion(url(node));
    }
    return id;
  }

  private void assertHealthy(Node node) {
    assertEquals(nodes.stream().map(MainJobsIT::url).toList(), ofMembers(node, "clientUrl"));
    assertEquals(List.of("leader", "voter", "voter"), ofMembers(node, "role"));
    node.ask("health").orFail();
  }

  private static List<String> ofMembers(Node asked, String field) {
    return asked.members().asList().stream()
        .map(JsonElement::getAsJsonObject)
        .map(member -> member.get(field).getAsString())
        .sorted()
        .toList();
  }

  private void assertVersion(String url) {
    String version = etcdStatus(url).getVersion();
    assertTrue(version.startsWith(MINOR + "."), url + " runs etcd " + version);
  }

  /** Asks etcd itself, instead of believing its node. */
  private StatusResponse etcdStatus(String url) {
    try (GrpcClient client = new GrpcClient(URI.create(url), pki.access())) {
      return answer("the status of " + url, client::status);
    }
  }

  private void writeToEach(String value) throws Exception {
    for (Node node : nodes) {
      write(url(node), value);
    }
  }

  /** Writes new keys, and repeats each until it is acknowledged. */
  private void write(String url, String value) throws Exception {
    try (GrpcClient client = new GrpcClient(URI.create(url), pki.access())) {
      for (int i = 0; i < 10; i++) {
        String key = PREFIX + acknowledged.size();
        long revision = answer("a write to " + url, () -> client.put(key, value, 0));
        assertTrue(revision > lastRevision, "the revision went back " + value);
        lastRevision = revision;
        acknowledged.put(key, value);
      }
    }
  }

  private void assertEachHasAllWrites() throws Exception {
    for (Node node : nodes) {
      assertHasAllWrites(url(node));
    }
  }

  private void assertHasAllWrites(String url) throws Exception {
    Map<String, String> found = new TreeMap<>();
    try (GrpcClient client = new GrpcClient(URI.create(url), pki.access())) {
      answer("the keys of " + url, client::list)
          .getKvsList()
          .forEach(each -> found.put(each.getKey().toStringUtf8(), each.getValue().toStringUtf8()));
    }
    found.keySet().removeIf(key -> !key.startsWith(PREFIX));
    assertEquals(acknowledged, found, url);
  }

  /** Repeats a call that fails, as it may during an election. */
  private static <T> T answer(String what, Callable<T> call) {
    return await(what)
        .pollDelay(Duration.ZERO)
        .ignoreException(StatusRuntimeException.class)
        .until(call, any -> true);
  }

  /** Only the writes that are called stored are promised to survive the loss of all disks. */
  private void awaitStored() {
    await("revision " + lastRevision + " to be stored")
        .until(() -> nodes.stream().anyMatch(this::hasStoredAll));
  }

  private boolean hasStoredAll(Node node) {
    Matcher stored =
        Pattern.compile("changes are stored up to revision (\\d+)")
            .matcher(node.ask("snapshot", "status").out());
    return stored.find() && Long.parseLong(stored.group(1)) >= lastRevision;
  }

  private static String url(Node node) {
    return node.clientUrl("https");
  }
}
