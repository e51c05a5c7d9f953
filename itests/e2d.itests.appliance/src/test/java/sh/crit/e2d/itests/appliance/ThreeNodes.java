package sh.crit.e2d.itests.appliance;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Distribution;
import sh.crit.e2d.itests.harness.EtcdConnection;
import sh.crit.e2d.itests.harness.Loopback;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Ports;

/** A cluster of three with short timeouts, and one key that must survive everything. */
final class ThreeNodes implements AutoCloseable {
  static final List<String> HOSTS = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");

  /** A placeholder in the common configuration for the name of each node. */
  static final String OWN_HOST = "{host}";

  private final Ports ports = Ports.free(HOSTS);
  private final List<Node> nodes;
  private final String peers;
  private final List<EtcdConnection> connections = new ArrayList<>();
  private String clusterId;

  /** Creates the nodes; nothing runs yet. */
  ThreeNodes(Path dir) {
    this(dir, "");
  }

  /**
   * Creates the nodes; nothing runs yet.
   *
   * @param more further lines of the configuration of all nodes
   */
  ThreeNodes(Path dir, String more) {
    peers = HOSTS.stream().map(h -> h + ":" + ports.gossip()).collect(joining(", "));
    nodes =
        HOSTS.stream()
            .map(h -> Node.of(dir.resolve(h), new Loopback(h, ports), settings(h, more)))
            .toList();
  }

  private String settings(String host, String more) {
    return "requiredClusterSize: 3%nhealthCheckInterval: 5s%nhealthCheckTimeout: 10s%ndiscovery:%n  initialPeers: [%s]%n%s"
        .formatted(peers, more.replace(OWN_HOST, host));
  }

  /** Gives each node its own copy of the appliance, and so its own plugins. */
  ThreeNodes apart(Path dir) throws IOException {
    for (Node node : nodes) {
      node.in(Distribution.copy(dir.resolve("home" + nodes.indexOf(node))));
    }
    return this;
  }

  /** Changes the further lines of the configuration of all nodes. */
  void configure(String more) {
    nodes.forEach(node -> configure(node, more));
  }

  /** Changes the further lines of the configuration of one node. */
  void configure(Node node, String more) {
    node.configure(settings(node.address(), more));
  }

  /** Opens a connection to each node, which lasts as long as the cluster. */
  List<EtcdConnection> connect(Access access) {
    List<EtcdConnection> opened = nodes.stream().map(node -> node.connect(access)).toList();
    connections.addAll(opened);
    return opened;
  }

  /** Starts all nodes; returns when they serve. */
  void form() {
    nodes.forEach(Node::run);
    nodes.forEach(n -> n.awaitServing(3));
    clusterId = nodes.get(0).reports("clusterId");
    nodes.get(0).put("kept", "through all changes");
  }

  /**
   * As {@link #form}, but the etcds are started by hand, and taken over one by one as the manual
   * says.
   */
  void takeOver() throws IOException, InterruptedException {
    String initialMembers =
        nodes.stream().map(n -> byHand(n) + "=" + n.peerUrl()).collect(joining(","));
    List<Process> etcds = new ArrayList<>();
    try {
      for (Node node : nodes) {
        etcds.add(startByHand(node, initialMembers));
      }
      await("the cluster that exists")
          .until(() -> nodes.get(0).etcdctl("put", "kept", "through all changes").exit() == 0);
      for (int i = 0; i < nodes.size(); i++) {
        etcds.get(i).destroy();
        etcds.get(i).waitFor();
        nodes.get(i).run();
        JsonObject status = nodes.get(i).awaitServing(3);
        assertEquals(byHand(nodes.get(i)), status.get("node").getAsString());
      }
    } finally {
      etcds.forEach(Process::destroyForcibly);
    }
    clusterId = nodes.get(0).reports("clusterId");
    assertWhole();
  }

  private String byHand(Node node) {
    return "by-hand-" + nodes.indexOf(node);
  }

  private Process startByHand(Node node, String initialMembers) {
    return Commands.start(
        List.of(
            Distribution.etcd("etcd"),
            "--name=" + byHand(node),
            "--data-dir=" + node.dataDir(),
            "--initial-cluster=" + initialMembers,
            "--listen-peer-urls=" + node.peerUrl(),
            "--initial-advertise-peer-urls=" + node.peerUrl(),
            "--listen-client-urls=" + node.clientUrl(),
            "--advertise-client-urls=" + node.clientUrl()),
        Map.of(),
        node.config().resolveSibling("by-hand.log"));
  }

  Ports ports() {
    return ports;
  }

  List<Node> all() {
    return nodes;
  }

  /** Returns the ID of the cluster that was formed first. */
  String clusterId() {
    return clusterId;
  }

  /**
   * Checks that all three nodes serve in the cluster that was formed first, and that nothing is
   * lost.
   */
  void assertWhole() {
    nodes.forEach(n -> n.awaitServing(3));
    for (Node node : nodes) {
      assertEquals(clusterId, node.reports("clusterId"));
      assertEquals("through all changes", node.get("kept"));
    }
  }

  /** Returns the ID of a node's member, as another node reports it. */
  static String memberId(Node asked, Node of) {
    return member(asked, m -> m.get("peerUrl").getAsString().equals(of.peerUrl()))
        .get("id")
        .getAsString();
  }

  Node leader() {
    String url =
        member(nodes.get(0), m -> m.get("role").getAsString().equals("leader"))
            .get("peerUrl")
            .getAsString();
    return nodes.stream().filter(n -> n.peerUrl().equals(url)).findFirst().orElseThrow();
  }

  private static JsonObject member(Node asked, Predicate<JsonObject> which) {
    return asked.members().asList().stream()
        .map(JsonElement::getAsJsonObject)
        .filter(which)
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void close() {
    connections.forEach(EtcdConnection::close);
    nodes.forEach(Node::close);
  }
}
