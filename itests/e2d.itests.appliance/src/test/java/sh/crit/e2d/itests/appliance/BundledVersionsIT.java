package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Distribution;
import sh.crit.e2d.itests.harness.Loopback;
import sh.crit.e2d.itests.harness.Node;

/** A cluster of etcd 3.5 keeps that version until it is upgraded, although 3.6 comes with e2d. */
@Tag("long")
class BundledVersionsIT {
  @Test
  void onlyAnOrderChangesTheVersion(@TempDir Path dir) {
    assumeTrue(
        Files.exists(Path.of(Distribution.etcd("3.6/etcd"))), "the appliance has no etcd 3.6");
    String store = "snapshot: {file: \"%s\"}%n".formatted(dir.resolve("store/etcd").toUri());
    String pinned = "etcd: {binary: %s}%n".formatted(Distribution.etcd("etcd"));
    try (Node node = Node.of(dir.resolve("node"), Loopback.free(), store + pinned)) {
      node.run();
      node.awaitServing(1);
      node.put("kept", "through all changes");
      node.awaitSuccess("snapshot");

      node.powerOff();
      node.wipe();
      node.configure(store);
      node.run();
      assertRuns("3.5", node);
      String status = node.e2d("status").out();
      assertTrue(status.contains("no longer supported"), status);

      node.confirm("upgrade", "3.6").orFail();
      assertRuns("3.6", node);
      assertFalse(node.e2d("status").out().contains("no longer supported"));
    }
  }

  private static void assertRuns(String minor, Node node) {
    assertEquals(minor, node.awaitServing(1).get("etcdVersion").getAsString().substring(0, 3));
    assertEquals("through all changes", node.get("kept"));
  }
}
