package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Distribution;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.testkit.room.Seats;

/** A cluster of etcd 3.5 keeps that version until it is upgraded, although 3.6 comes with e2d. */
@Tag("long")
@Seats(Seats.CLUSTER)
class BundledVersionsIT {
  @Test
  void onlyAnOrderChangesTheVersion(@TempDir Path dir) throws IOException {
    assumeTrue(
        Files.exists(Path.of(Distribution.etcd("3.6/etcd"))), "the appliance has no etcd 3.6");
    String store = "snapshot: {file: \"%s\"}%n".formatted(dir.resolve("store/etcd").toUri());
    String pinned = "etcd: {binary: %s}%n".formatted(Distribution.etcd("etcd"));
    try (LostCluster cluster = new LostCluster(new ThreeNodes(dir, store + pinned))) {
      cluster.form();
      cluster.backUp();
      cluster.loseAll();
      cluster.configure(store);
      cluster.runAndServe();
      assertRuns("3.5", cluster);
      String status = cluster.first().e2d("status").out();
      assertTrue(status.contains("no longer supported"), status);

      Node wiped = cluster.nodes().all().get(2);
      wiped.powerOff();
      wiped.wipe();
      wiped.run();
      assertRuns("3.5", cluster);

      for (Node node : cluster.nodes().all()) {
        String plan = node.ask("upgrade", "3.6").orFail();
        String id = JsonParser.parseString(plan).getAsJsonObject().get("planId").getAsString();
        node.e2d("upgrade", "3.6", "--confirm", id).orFail();
      }
      assertRuns("3.6", cluster);
      assertFalse(cluster.first().e2d("status").out().contains("no longer supported"));
    }
  }

  private static void assertRuns(String minor, LostCluster cluster) {
    for (Node node : cluster.nodes().all()) {
      assertEquals(minor, node.awaitServing(3).get("etcdVersion").getAsString().substring(0, 3));
      assertEquals("through all changes", node.get("kept"));
    }
  }
}
