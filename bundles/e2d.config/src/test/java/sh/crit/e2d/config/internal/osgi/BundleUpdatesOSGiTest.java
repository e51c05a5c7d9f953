package sh.crit.e2d.config.internal.osgi;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The publisher while bundles, including its own, are installed and updated. */
class BundleUpdatesOSGiTest extends PublisherFixture {
  @Test
  void updateOfTheBundleAppliesNoPendingOrRejectedChange() throws Exception {
    String peers = "discovery: {initialPeers: [\"a:1\", \"b:2\"], matches: {k: v, l: w}}\n";
    String more = "webAddr: :7981\nsnapshot: {file: file:///b/s}\n";
    Files.writeString(file, "dataDir: /old\nrequiredClusterSize: 3\n" + more + peers);
    publish();
    publisher.deactivate();
    Files.writeString(file, "dataDir: " + directory + "\nrequiredClusterSize: 3\n" + more + peers);
    long before = changes(CORE);
    publish();
    assertEquals("/old", property(CORE, "dataDir"));
    assertEquals(before, changes(CORE));
    assertTrue(
        publisher
            .warnings()
            .get(0)
            .contains("dataDir changed from /old to " + directory + "; takes"));
    publisher.deactivate();

    Files.writeString(file, "dataDir: /old\nrequiredClusterSize: 2\n" + more + peers);
    publish();
    assertEquals(3, property(CORE, "requiredClusterSize"));
    assertTrue(publisher.warnings().get(0).contains("requiredClusterSize: 2 "));
    assertEquals(before, changes(CORE));
  }

  /** The remembered size is not valid together with the default discovery. */
  @Test
  void updateOfTheBundleWorksOnANodeWithAMemory() throws Exception {
    Files.writeString(
        file, startAsNode() + "requiredClusterSize: 3\ndiscovery: {initialPeers: [\"a:1\"]}\n");
    publish();
    publisher.deactivate();
    publish();
    assertEquals(3, property(CORE, "requiredClusterSize"));
    assertEquals(List.of(), publisher.warnings());
  }

  @Test
  void liveChangeMayUseOnlyWhatBundlesProvide() throws Exception {
    install("plugin", "E2D-Discovery-Types: a/b, static\nE2D-Storage-Schemes: gs, x\n");
    Files.writeString(file, "snapshot: {file: 'old://a/b'}\n");
    publish();
    assertEquals("old://a/b", property(CORE, "backupUrl"), "a start was checked already");
    Files.writeString(file, "snapshot: {file: 'ftp://a/b'}\ndiscovery: {type: magic}\n");
    await().atMost(PATIENCE).until(() -> publisher.warnings().size() == 2);
    assertEquals("old://a/b", property(CORE, "backupUrl"));
    assertEquals("static", property(CORE, "discoveryType"));
    Files.writeString(file, "snapshot: {file: 'gs://a/b'}\ndiscovery: {type: a/b}\n");
    await().atMost(PATIENCE).until(() -> property(CORE, "backupUrl").equals("gs://a/b"));
    assertEquals("a/b", property(CORE, "discoveryType"));
    await().atMost(PATIENCE).until(publisher::warnings, List.of()::equals);
  }

  /** A node with data starts without its token, but must still accept changes. */
  @Test
  void credentialsMissingSinceTheStartDoNotRejectAChange() throws Exception {
    install("plugin", "E2D-Discovery-Types: a/b;needs=x;env=NOWHERE\n");
    String discovery = "discovery: {type: a/b, matches: {x: y}}\n";
    Files.writeString(file, discovery);
    publish();
    Files.writeString(file, discovery + "healthCheckTimeout: 9m\n");
    await()
        .atMost(PATIENCE)
        .until(() -> property(CORE, "healthCheckTimeoutMillis").equals(540_000L));
  }
}
