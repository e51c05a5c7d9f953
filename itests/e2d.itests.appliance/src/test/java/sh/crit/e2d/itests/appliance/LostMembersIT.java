package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * A cluster of three, taken over from etcds that were started by hand, that loses the majority of
 * its members, whose disks come back in the end. Each test goes on where the one before ended.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Slots(Slots.CLUSTER)
class LostMembersIT {
  private ThreeNodes cluster;
  private List<Node> nodes;

  @BeforeAll
  void form(@TempDir Path dir) throws IOException, InterruptedException {
    cluster = new ThreeNodes(dir);
    nodes = cluster.all();
    cluster.takeOver();
  }

  @AfterAll
  void close() {
    cluster.close();
  }

  @Test
  @Order(1)
  void recoversFromTheSurvivorOfALostMajority() throws IOException {
    Node survivor = nodes.get(1);
    // A member that loses power right after its promotion starts as a learner, which cannot lead.
    nodes.forEach(node -> node.put("first", "after the promotion"));
    nodes.forEach(node -> node.put("second", "so that the first is known to be decided"));
    String version = survivor.reports("etcdVersion");
    others().forEach(Node::powerOff);
    for (Node other : others()) {
      Files.move(other.dataDir(), givenUp(other));
      other.run();
    }

    JsonObject waiting =
        survivor.awaitStatus(
            "to see what happened", s -> s.get("waitingFor").toString().contains("recovers"));

    assertNotEquals("running", state(waiting));
    cluster.assertWhole();
    others().forEach(node -> assertEquals(version, node.reports("etcdVersion"), "not the newest"));
    survivor.awaitSuccess("health");
  }

  @Test
  @Order(2)
  void disksThatWereGivenUpComeBackAndNothingIsStartedBesideThemNorMovedAside() throws IOException {
    Node survivor = nodes.get(1);
    survivor.put("after", "the recovery");

    nodes.forEach(Node::powerOff);
    for (Node other : others()) {
      Files.move(other.dataDir(), other.dataDir().resolveSibling("went-on"));
      Files.move(givenUp(other), other.dataDir());
      other.run();
    }
    others().forEach(o -> o.awaitStatus("to serve", s -> state(s).equals("running")));
    survivor.run();

    JsonObject status =
        survivor.awaitStatus(
            "to see two diverged copies",
            s -> s.get("reason").getAsString().contains("two diverged copies"));
    assertEquals("refused", state(status));
    assertTrue(survivor.etcd().isEmpty());
    assertTrue(Files.isDirectory(survivor.files().member()));
    assertFalse(Files.exists(survivor.files().aside()), "nothing is moved aside");
  }

  private static Path givenUp(Node node) {
    return node.dataDir().resolveSibling("given-up");
  }

  private List<Node> others() {
    return List.of(nodes.get(0), nodes.get(2));
  }

  private static String state(JsonObject status) {
    return status.get("state").getAsString();
  }
}
