package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.InPlaceRestoreRecord;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Distribution;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * The operator's orders to a cluster of three, at first without backups, then with a backup before
 * each step that cannot be undone. Each test continues where the previous one ended.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Slots(Slots.CLUSTER)
class OperatorCommandsIT {
  private Path dir;
  private Path store;
  private String settings = "";
  private ThreeNodes cluster;
  private List<Node> nodes;

  @BeforeAll
  void form(@TempDir Path temporary) throws IOException {
    dir = temporary;
    store = Files.createDirectory(dir.resolve("store"));
    cluster = new ThreeNodes(dir);
    nodes = cluster.all();
    nodes.forEach(
        n -> n.environment(Map.of("E2D_ETCD_USER", "root", "E2D_ETCD_PASSWORD", "secret")));
    cluster.form();
  }

  @AfterAll
  void close() {
    cluster.close();
  }

  /** Adds to the configuration of all nodes while they run. */
  private void configure(String more) {
    settings += more;
    cluster.configure(settings);
  }

  /** Shows the plan of an operation, which changes nothing, then confirms it. */
  private static Commands.Result confirmed(Node node, String... order) {
    JsonObject plan = node.ask(order).json();
    assertFalse(plan.get("done").getAsBoolean());
    List<String> line = new ArrayList<>(List.of(order));
    line.addAll(List.of("--confirm", plan.get("planId").getAsString()));
    return node.e2d(line.toArray(String[]::new));
  }

  private Node follower() {
    Node leader = cluster.leader();
    return nodes.stream().filter(n -> !n.equals(leader)).findFirst().orElseThrow();
  }

  private static long newestBackup(Node node) {
    return JsonParser.parseString(node.ask("snapshot", "list").orFail())
        .getAsJsonArray()
        .get(0)
        .getAsJsonObject()
        .get("revision")
        .getAsLong();
  }

  /** Returns the revision of a write. */
  private static long write(Node node, String value) {
    return node.etcdctl("put", "written", value, "-w", "json")
        .json()
        .getAsJsonObject("header")
        .get("revision")
        .getAsLong();
  }

  @Test
  @Order(1)
  void aPausedNodeOnlyObserves() {
    Node node = nodes.get(1);
    assertEquals(0, node.e2d("pause").exit());
    node.killEtcd();

    node.awaitStatus(
        "to show its plan",
        s -> s.get("waitingFor").toString().contains("it would start etcd with its existing data"));

    assertTrue(node.etcd().isEmpty());
    String name = node.reports("node");
    Node other = nodes.get(0);
    other.awaitStatus("to show who is paused", s -> s.get("paused").toString().contains(name));
    assertTrue(other.e2d("members").out().contains("paused"));
    assertEquals(0, node.e2d("resume").exit());
    cluster.assertWhole();
    other.awaitStatus("to show nobody paused", s -> s.get("paused").getAsJsonArray().isEmpty());
  }

  @Test
  @Order(2)
  void leadershipIsTransferred() {
    Node from = cluster.leader();
    Node to = nodes.get(from.equals(nodes.get(0)) ? 1 : 0);

    assertEquals(0, nodes.get(2).e2d("move-leader", to.reports("node")).exit());

    assertEquals(to, cluster.leader());
    assertEquals(
        0, nodes.get(2).e2d("move-leader", to.reports("node")).exit(), "it is already the leader");
    cluster.assertWhole();
  }

  @Test
  @Order(3)
  void theLeaderLeavesAndRejoins() {
    Node node = cluster.leader();

    String plan = node.ask("leave").json().get("planId").getAsString();
    assertTrue(node.ask("leave", "--confirm", plan).json().get("done").getAsBoolean());

    node.awaitStatus("to have left", s -> s.get("reason").getAsString().contains("has left"));
    await().until(() -> !Files.exists(node.files().member()));
    Node other = nodes.get(node.equals(nodes.get(0)) ? 1 : 0);
    assertEquals(2, other.members().size());
    assertEquals(0, node.e2d("resume").exit());
    cluster.assertWhole();
  }

  private static long pid(Node node) {
    return node.etcd().orElseThrow().pid();
  }

  @Test
  @Order(4)
  void theLeaderRestartsByOrder() {
    Node leader = cluster.leader();
    long before = pid(leader);

    String said = leader.e2d("restart").orFail();

    assertTrue(said.contains("serves again"), said);
    assertNotEquals(before, pid(leader));
    assertNotEquals(leader, cluster.leader());
    assertTrue(leader.e2d("explain").out().contains("stop etcd and start it again"));
  }

  /** While the cluster serves all the time: whoever writes goes to another member. */
  @Test
  @Order(5)
  void aChangedConfigurationIsTakenOverByOneAfterTheOther() throws IOException {
    Path other = Files.copy(Distribution.newestEtcd(), dir.resolve("etcd"));

    configure("etcd: {binary: " + other + "}\n");

    await()
        .until(() -> {
          long serving = cluster.all().stream().filter(n -> n.etcd().isPresent()).count();
          assertTrue(serving >= 2, "no more than one at a time");
          return cluster.all().stream().allMatch(n -> runs(n, other));
        });
    cluster.assertWhole();
  }

  private static boolean runs(Node node, Path binary) {
    return node.etcd()
        .flatMap(p -> p.info().command())
        .filter(binary.toString()::equals)
        .isPresent();
  }

  /** What it says would have cost the node its data, had the data been to blame. */
  @Test
  @Order(6)
  void anEtcdThatDoesNotComeUpGivesWayToThePreviousOne() throws IOException {
    Node node = cluster.all().get(1);
    Path broken = dir.resolve("broken");
    String version = node.awaitServing(3).get("etcdVersion").getAsString().substring(0, 4) + "99";
    Files.writeString(
        broken,
        """
        #!/bin/sh
        [ "$1" = --version ] && echo 'etcd Version: %s' && exit
        echo '{"level":"fatal","msg":"crc mismatch"}'
        exit 1
        """
            .formatted(version));
    Files.setPosixFilePermissions(broken, PosixFilePermissions.fromString("rwx------"));
    String member = ThreeNodes.memberId(node, node);

    Commands.Result order = node.e2d("upgrade", broken.toString());

    assertEquals(1, order.exit(), order.out());
    assertTrue(
        order.err().contains("etcd " + version + " did not start: crc mismatch"), order.err());
    JsonObject status = node.awaitServing(3);
    assertTrue(runs(node, dir.resolve("etcd")), status.toString());
    assertEquals(member, ThreeNodes.memberId(node, node));
    cluster.assertWhole();
  }

  /** From here on there is a store, for backups that have a reason and no others. */
  @Test
  @Order(7)
  void aDeadMemberIsRemovedAfterABackupAndTakenInAgain() {
    configure(
        "snapshot: {file: \"%s\", interval: 0}%n"
            .formatted(store.resolve("etcd.snapshot").toUri()));
    await("backups as configured").until(() -> cluster.leader().ask("snapshot").exit() == 0);
    Node dead = follower();
    Node leader = cluster.leader();
    String previous = ThreeNodes.memberId(leader, dead);
    dead.powerOff();
    long revision = write(leader, "before the removal");
    assertTrue(newestBackup(leader) < revision);

    leader.awaitServing(2);

    assertTrue(newestBackup(leader) >= revision, "the backup came first");
    dead.run();
    cluster.assertWhole();
    assertNotEquals(previous, ThreeNodes.memberId(leader, dead));
  }

  @Test
  @Order(8)
  void aMemberIsRemovedAfterABackupOnAnyNodeAndJoinsAgain() {
    Node follower = follower();
    Node leader = cluster.leader();
    Node other =
        nodes.stream()
            .filter(n -> !n.equals(leader) && !n.equals(follower))
            .findFirst()
            .orElseThrow();
    String name = other.reports("node");
    assertEquals(1, other.e2d("remove", name).exit(), "it does not remove itself");
    long revision = write(other, "before the order");

    Commands.Result done = confirmed(follower, "remove", name);

    assertEquals(0, done.exit(), done.err());
    assertTrue(done.out().contains("was saved in backup"), done.out());
    assertTrue(done.err().contains("reading it back"), "progress: " + done.err());
    assertTrue(newestBackup(follower) >= revision);
    cluster.assertWhole();
    assertEquals(
        1, leader.e2d("recover", "--from", leader.reports("node")).exit(), "everything is healthy");
  }

  @Test
  @Order(9)
  void withoutTheStoreAnOrderIsRefusedUnlessTheOperatorSaysSo() throws IOException {
    Path away = store.resolveSibling("away");
    Files.move(store, away);
    Files.writeString(store, "a file where the directory was");
    Node node = nodes.get(0);
    String name = nodes.get(1).reports("node");
    String previous = ThreeNodes.memberId(node, nodes.get(1));

    Commands.Result refused = confirmed(node, "remove", name);
    assertEquals(3, node.members().size(), "nothing was changed");
    Commands.Result done = confirmed(node, "remove", name, "--without-backup");

    assertNotEquals(0, refused.exit());
    assertTrue(refused.err().contains("Use --without-backup to continue"), refused.err());
    assertEquals(0, done.exit(), done.err());
    cluster.assertWhole();
    assertNotEquals(previous, ThreeNodes.memberId(node, nodes.get(1)));
    Files.delete(store);
    Files.move(away, store);
  }

  @Test
  @Order(10)
  void aClusterWithUsersIsLookedAfter() throws IOException {
    Node dead = follower();
    Node leader = cluster.leader();
    String previous = ThreeNodes.memberId(leader, dead);
    leader.etcdctl("user", "add", "root:secret").orFail();
    leader.etcdctl("auth", "enable").orFail();

    dead.powerOff();
    dead.wipe();
    dead.run();

    dead.awaitServing(3);
    assertNotEquals(previous, ThreeNodes.memberId(leader, dead));
    leader.e2d("snapshot").orFail();
    leader.etcdctl("auth", "disable", "--user=root:secret").orFail();
    cluster.assertWhole();
  }

  /** It has no quorum, and backs up its own data. */
  @Test
  @Order(11)
  void aSurvivorGoesOnAloneWhenTheOthersAreGoneForGood() {
    Node survivor = cluster.leader();
    long revision = write(survivor, "before the loss");
    List<Node> others = nodes.stream().filter(n -> !n.equals(survivor)).toList();
    others.forEach(Node::powerOff);
    String name = survivor.reports("node");
    survivor.awaitStatus(
        "to miss the quorum", s -> !s.get("state").getAsString().equals("running"));

    String done =
        await()
            .ignoreException(IllegalStateException.class)
            .until(() -> confirmed(survivor, "recover", "--from", name).orFail(), said -> true);

    assertTrue(done.contains("was saved in backup"), done);
    assertTrue(newestBackup(survivor) >= revision, done);
    survivor.awaitServing(1);
    assertEquals(cluster.clusterId(), survivor.reports("clusterId"));
    assertEquals("through all changes", survivor.get("kept"));
    others.forEach(Node::run);
    cluster.assertWhole();
  }

  /** A node tells of an operation that it never got, as a stranger in the plain gossip could. */
  @Test
  @Order(12)
  void anOrderThatEtcdDoesNotConfirmStopsNothing() throws IOException {
    Node liar = follower();
    List<Node> others = nodes.stream().filter(n -> !n.equals(liar)).toList();
    List<ProcessHandle> etcds = others.stream().map(n -> n.etcd().orElseThrow()).toList();
    liar.powerOff();
    List<String> members = nodes.stream().map(Node::peerUrl).toList();
    InPlaceRestoreRecord order =
        new InPlaceRestoreRecord(
            "m", liar.peerUrl(), HexId.parse(cluster.clusterId()), members, "b", false);
    Path file = liar.files().state();
    JsonObject state = JsonParser.parseString(Files.readString(file)).getAsJsonObject();
    state.add("rewind", new Gson().toJsonTree(order));
    Files.writeString(file, state.toString());
    Files.deleteIfExists(liar.files().etcdRestart());

    liar.run();

    for (Node other : others) {
      await().until(() -> other.log().contains("until etcd confirms"));
      assertEquals("through all changes", other.get("kept"));
    }
    assertTrue(etcds.stream().allMatch(ProcessHandle::isAlive));
  }
}
