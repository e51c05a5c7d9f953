package sh.crit.e2d.itests.appliance;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Loopback;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Ports;
import sh.crit.e2d.testkit.slots.Slots;

/** The life of one cluster of three; each test continues where the previous one ended. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Slots(2 * Slots.CLUSTER)
class ThreeNodesIT {
  private static final List<String> HOSTS =
      List.of("127.0.0.1", "127.0.0.2", "127.0.0.3", "127.0.0.4", "127.0.0.5", "127.0.0.6");

  private final List<Node> all = new ArrayList<>();
  private Path dir;
  private List<Node> nodes;
  private Ports ports;
  private String clusterId;

  @BeforeAll
  void form(@TempDir Path shared) {
    dir = shared;
    ports = Ports.free(HOSTS);
    nodes = List.of(node(0), node(1), node(2));
    nodes.forEach(Node::run);
    nodes.forEach(n -> n.awaitServing(3));
    clusterId = nodes.get(0).reports("clusterId");
    nodes.get(0).put("first", "1");
  }

  private Node node(int index) {
    // The first three only know each other; later ones know all nodes.
    int known = index < 3 ? 3 : HOSTS.size();
    String peers = IntStream.range(0, known).mapToObj(this::peer).collect(joining(", "));
    Node node =
        Node.of(
            dir.resolve("node" + index),
            new Loopback(HOSTS.get(index), ports),
            "requiredClusterSize: 3%ndiscovery:%n  initialPeers: [%s]".formatted(peers));
    all.add(node);
    return node;
  }

  private String peer(int index) {
    return HOSTS.get(index) + ":" + ports.gossip();
  }

  @AfterAll
  void close() {
    all.forEach(Node::close);
  }

  /** The list names only the members, so their silence permits it, and so does their answer. */
  @Test
  @Order(1)
  void afterAPowerFailureEtcdStartsFirst() throws IOException {
    nodes.forEach(n -> await().until(() -> Files.exists(n.files().etcdRestart())));
    nodes.forEach(Node::powerOff);

    Node first = nodes.get(0);
    first.run();
    await().until(() -> first.log().contains("started first"));
    assertTrue(first.log().contains("etcd was started first"), first.log());
    nodes.subList(1, 3).forEach(Node::run);

    nodes.forEach(n -> n.awaitServing(3));
    assertEquals("1", nodes.get(1).get("first"));
    assertEquals(clusterId, nodes.get(0).reports("clusterId"));

    await().until(() -> Files.exists(first.files().etcdRestart()));
    String before = Files.readString(first.files().etcdRestart());
    assertEquals(0, first.e2d("config", "set", "snapshot.interval", "7m").exit());
    await()
        .ignoreException(NoSuchFileException.class)
        .until(() -> !Files.readString(first.files().etcdRestart()).equals(before));
    first.powerOff();
    first.run();
    first.awaitServing(3);
    assertTrue(first.log().contains("etcd was started first"), first.log());
  }

  @Test
  @Order(2)
  void aNewApplianceAdoptsTheEtcdOfAKilledOne() {
    Node node = nodes.get(2);
    ProcessHandle etcd = node.etcd().orElseThrow();

    node.killJvm();

    node.put("orphan", "served");
    assertEquals(3, node.bin("status").exit());
    node.run();
    JsonObject status = node.awaitServing(3);
    assertEquals(etcd.pid(), status.get("etcdPid").getAsLong());
    assertTrue(status.get("etcdAdopted").getAsBoolean());
    assertEquals("served", nodes.get(0).get("orphan"));
  }

  @Test
  @Order(3)
  void anotherClusterSizeIsRefusedOnBothSides() {
    String peers = IntStream.range(0, 4).mapToObj(this::peer).collect(joining(", "));
    String settings = "requiredClusterSize: 5%ndiscovery:%n  initialPeers: [%s]".formatted(peers);
    try (Node odd = Node.of(dir.resolve("odd"), new Loopback(HOSTS.get(3), ports), settings)) {
      odd.run();

      awaitRefusal(odd);
      awaitRefusal(nodes.get(0));
      assertFalse(Files.exists(odd.files().member()));
      assertEquals(3, nodes.get(0).members().size());
      assertEquals(0, odd.stop().exit());
    }
  }

  private static void awaitRefusal(Node node) {
    await()
        .until(
            () -> node.ask("plan").out(),
            plan ->
                plan.startsWith("{")
                    && JsonParser.parseString(plan)
                        .getAsJsonObject()
                        .getAsJsonArray("refused")
                        .toString()
                        .contains("cluster.size"));
  }

  private static String reason(JsonObject status) {
    return status.get("reason").getAsString();
  }

  /** Others that were started meanwhile have bootstrapped nothing, and are spares from then on. */
  @Test
  @Order(4)
  void everythingStoppedAndStartedIsTheSameClusterWithAllDataAndNames() {
    List<String> names = nodes.stream().map(node -> node.reports("node")).toList();
    for (Node node : nodes) {
      assertEquals(0, node.stop().exit());
      assertTrue(node.jvm().isEmpty() && node.etcd().isEmpty());
    }
    List<Node> others = List.of(node(3), node(4), node(5));
    others.forEach(Node::run);
    for (Node node : others) {
      JsonObject status =
          node.awaitStatus(
              "to hear the others and name the silent ones",
              s ->
                  s.getAsJsonArray("present").size() == 3
                      && s.getAsJsonArray("waitingFor").toString().contains(peer(0)));
      assertEquals("waiting", status.get("state").getAsString());
    }

    nodes.forEach(Node::run);

    nodes.forEach(n -> n.awaitServing(3));
    assertEquals(clusterId, nodes.get(2).reports("clusterId"));
    assertEquals("1", nodes.get(0).get("first"));
    assertEquals("served", nodes.get(1).get("orphan"));
    assertEquals(names, nodes.stream().map(node -> node.reports("node")).toList());
    for (Node node : others) {
      JsonObject status = node.awaitStatus("to be a spare", s -> reason(s).contains("spare"));
      assertEquals("waiting", status.get("state").getAsString());
      assertFalse(Files.exists(node.files().member()));
    }
  }

  @Test
  @Order(5)
  void waitReturnsOnlyAfterAnotherNodeHasRestartedItsEtcd() throws IOException {
    Node node = nodes.get(1);
    String before = node.reports("etcdPid");
    Files.writeString(node.config(), node.e2d("config", "convert").orFail());
    node.e2d("config", "set", "etcd.flags.quota-backend-bytes", "3GB").orFail();

    nodes.get(0).e2d("wait").orFail();

    assertNotEquals(before, node.reports("etcdPid"));
    assertEquals(
        "Healthy",
        node.status().orElseThrow().getAsJsonObject("assessment").get("condition").getAsString());
  }
}
