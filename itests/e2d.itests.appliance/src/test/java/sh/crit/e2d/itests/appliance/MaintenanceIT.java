package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.harness.Waits.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Waits;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * Clients keep their locks and lose no write to a defragmentation. {@code
 * itests/benchmarks/maintenance} shows the same with a large database and a short lease, and
 * measures times.
 */
@Tag("long")
@Slots(Slots.CLUSTER + 1)
class MaintenanceIT {
  @Test
  void threeMembersAreDefragmentedWithOneHandOver(@TempDir Path dir) throws Exception {
    try (ThreeNodes cluster = new ThreeNodes(dir)) {
      cluster.form();
      List<Node> nodes = cluster.all();
      try (Application client = new Application(nodes.stream().map(Node::clientUrl).toList())) {
        client.fill(1, 8);
        Node leader = cluster.leader();
        client.start(Waits.PATIENCE);

        Commands.Result done = nodes.get(1).e2d("defrag", "--all");

        assertEquals(0, done.exit(), done.err());
        assertEquals(
            3, done.out().lines().filter(l -> l.contains("bytes before")).count(), done.out());
        long end = System.nanoTime();
        await("a renewal").until(() -> client.isRenewedSince(end));
        Disturbance seen = client.endPeriod();
        String figures = "\n" + Disturbance.HEADING + "\n" + seen.line("defrag");
        assertTrue(client.holdsLock(), figures);
        assertEquals(List.of(), seen.failuresWithoutHandOver(), figures);
        assertEquals(1, seen.handOvers(), figures);
        assertNotEquals(leader, cluster.leader());
      }
      for (Node node : nodes) {
        assertTrue(Files.size(node.files().member().resolve("snap/db")) < 5_000_000);
      }
      cluster.assertWhole();
    }
  }
}
