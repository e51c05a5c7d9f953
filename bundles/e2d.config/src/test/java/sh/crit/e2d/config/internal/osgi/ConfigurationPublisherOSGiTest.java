package sh.crit.e2d.config.internal.osgi;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.ops4j.pax.exam.CoreOptions.frameworkProperty;

import ch.qos.logback.classic.Level;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.service.cm.Configuration;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.testkit.net.FreePorts;

/** The publisher in a real framework with the real Config Admin. */
class ConfigurationPublisherOSGiTest extends PublisherFixture {
  /** The snapshot bundle makes backups as long as it has a configuration. */
  @Test
  void backupsEndWithTheirConfiguration() throws Exception {
    write("snapshot: {file: file:///b/s}\n");
    publish();
    assertEquals("file:///b/s", property("sh.crit.e2d.snapshot", "url"));

    write("snapshot: {interval: 1m}\n");
    await().atMost(PATIENCE).until(() -> property("sh.crit.e2d.snapshot", "url") == null);
    await().atMost(PATIENCE).until(() -> "".equals(property("sh.crit.e2d.core", "backupUrl")));
  }

  @Test
  void publishesBeforeTheConstructorReturns() throws Exception {
    write("name: node-1\ndiscovery: {initialPeers: [\"a:1\"]}\n");
    publish();
    assertEquals("node-1", property(CORE, "name"));
    assertEquals(300_000L, property(CORE, "healthCheckTimeoutMillis"));
    assertEquals("http://0.0.0.0:2379", property(ETCD, "listenClientUrl"));
    assertEquals(7980, property("sh.crit.e2d.gossip", "bindPort"));
    assertEquals("/var/lib/etcd", property("sh.crit.e2d.shell", "dataDir"));
    assertArrayEquals(
        new String[] {"a:1"}, (String[]) property("sh.crit.e2d.discovery.static", "initialPeers"));
    assertEquals("?", admin.getConfiguration(CORE, "?").getBundleLocation());
  }

  @Test
  void liveChangeUpdatesOnlyTheAffectedPids() throws Exception {
    write("name: node-1\n");
    publish();
    long etcdBefore = changes(ETCD);
    write("name: node-1\nhealthCheckTimeout: 9m\n");
    await()
        .atMost(PATIENCE)
        .until(() -> property(CORE, "healthCheckTimeoutMillis").equals(540_000L));
    assertEquals(etcdBefore, changes(ETCD));
    assertEquals(List.of(), logged(Level.WARN));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "requiredClusterSize:\n"})
  void aDeletedClusterSizeIsRemembered(String line) throws Exception {
    String peers = startAsNode() + "discovery: {initialPeers: [\"a:1\"]}\n";
    write("requiredClusterSize: 3\n" + peers);
    publish();
    write(line + peers + "healthCheckTimeout: 9m\n");
    await()
        .atMost(PATIENCE)
        .until(() -> property(CORE, "healthCheckTimeoutMillis").equals(540_000L));
    assertEquals(3, property(CORE, "requiredClusterSize"));

    write("requiredClusterSize: 1\n" + peers);
    await().atMost(PATIENCE).until(() -> property(CORE, "requiredClusterSize").equals(1));
  }

  @Test
  void whatTheNodeFindsOutDecidesAKeyThatIsNotSet() throws Exception {
    write(startAsNode() + "discovery: {initialPeers: [\"a:1\"]}\n");
    publish();
    assertEquals(true, property(CORE, "sizeUndecided"));
    new NodeMemory(directory.resolve("data"), List.of()).size().keep("5");
    await().atMost(PATIENCE).until(() -> property(CORE, "requiredClusterSize").equals(5));
    assertEquals(false, property(CORE, "sizeUndecided"));
  }

  @Test
  void aPendingDataDirDoesNotMakeTheNodeForget() throws Exception {
    String peers = "discovery: {initialPeers: [\"a:1\"]}\n";
    write(startAsNode() + "requiredClusterSize: 3\n" + peers);
    publish();
    write("dataDir: " + directory.resolve("new") + "\nhealthCheckTimeout: 9m\n" + peers);
    await()
        .atMost(PATIENCE)
        .until(() -> property(CORE, "healthCheckTimeoutMillis").equals(540_000L));
    assertEquals(3, property(CORE, "requiredClusterSize"));
  }

  /** Deleting the line means etcd's default, 2 GiB. */
  @ParameterizedTest
  @ValueSource(strings = {"etcd: {flags: {quota-backend-bytes: 1GB}}\n", ""})
  void aQuotaBelowTheDatabaseIsRejected(String line) throws Exception {
    Path database = Files.createDirectories(directory.resolve("data/member/snap")).resolve("db");
    try (RandomAccessFile sparse = new RandomAccessFile(database.toFile(), "rw")) {
      sparse.setLength(3L << 30);
    }
    String data = "dataDir: " + directory.resolve("data") + "\n";
    write(data + "etcd: {flags: {quota-backend-bytes: 8GB}}\n");
    publish();
    long before = changes(ETCD);

    write(data + line);
    await().atMost(PATIENCE).until(() -> !publisher.warnings().isEmpty());
    String warning = publisher.warnings().get(0);
    assertTrue(warning.contains("the database has 3.0 GiB already"), warning);
    assertEquals(before, changes(ETCD));

    write(data + "etcd: {flags: {quota-backend-bytes: 4GB}}\n");
    await().atMost(PATIENCE).until(() -> changes(ETCD) > before);
  }

  @Test
  void reportsAChangeThatNeedsARestartWithoutPublishingIt() throws Exception {
    write("name: node-1\n");
    publish();
    int port = FreePorts.next();
    write("name: node-2\nclientAddr: :" + port + "\nhealthCheckTimeout: 9m\n");
    await()
        .atMost(PATIENCE)
        .until(() -> property(CORE, "healthCheckTimeoutMillis").equals(540_000L));
    await().atMost(PATIENCE).until(() -> publisher.warnings().size() == 2);
    assertEquals(
        List.of(
            file
                + ":1: name changed from node-1 to node-2; takes effect after a restart of e2d: e2d detach, and without systemd also bin/start",
            file
                + ":2: clientAddr changed from 0.0.0.0:2379 to 0.0.0.0:"
                + port
                + "; takes effect after a restart of the node: systemctl restart e2d, or bin/stop and bin/start"),
        logged(Level.WARN));
    assertEquals(logged(Level.WARN), publisher.warnings());
    assertEquals("node-1", property(CORE, "name"));
    assertEquals("http://0.0.0.0:2379", property(ETCD, "listenClientUrl"));
    write("name: node-1\nhealthCheckTimeout: 9m\n");
    await().atMost(PATIENCE).until(publisher::warnings, List.of()::equals);
  }

  @Test
  void aFileIsNotInForceWhileAValueWaitsForARestart() throws Exception {
    write("name: node-1\n");
    publish();
    assertArrayEquals(Files.readAllBytes(file), publisher.fileInForce().orElseThrow());

    write("name: node-2\n");
    await().atMost(PATIENCE).until(() -> !publisher.warnings().isEmpty());
    assertTrue(publisher.export().isPresent());
    assertTrue(publisher.fileInForce().isEmpty());

    write("name: node-1\nhealthCheckTimeout: 9m\n");
    byte[] edited = Files.readAllBytes(file);
    await()
        .atMost(PATIENCE)
        .until(() -> Arrays.equals(edited, publisher.fileInForce().orElse(null)));
  }

  @Test
  void hidesTheToken() throws Exception {
    write("clusterToken: hush\n");
    publish();
    write("clusterToken: quiet\n");
    await().atMost(PATIENCE).until(() -> !publisher.warnings().isEmpty());
    assertEquals(
        List.of(
            file
                + ":1: clusterToken changed from one to another; takes effect after a restart of e2d: e2d detach, and without systemd also bin/start"),
        publisher.warnings());
  }

  @Test
  void reportsAMissingFileUntilItIsBack() throws Exception {
    write("name: node-1\n");
    publish();
    assertEquals(List.of(), publisher.warnings());
    String stays =
        "; its last content stays active while the node runs; restore the file before the next start";
    Files.delete(file);
    await()
        .atMost(PATIENCE)
        .until(publisher::warnings, List.of(file + " does not exist any more" + stays)::equals);
    Files.createDirectory(file);
    await()
        .atMost(PATIENCE)
        .until(
            publisher::warnings,
            List.of(file + " cannot be read any more: Is a directory" + stays)::equals);
    Files.delete(file);
    write("");
    await()
        .atMost(PATIENCE)
        .until(publisher::warnings, List.of(file + " is empty" + stays)::equals);
    write("name: node-1\n");
    await().atMost(PATIENCE).until(publisher::warnings, List.of()::equals);
    assertEquals("node-1", property(CORE, "name"));
  }

  @Test
  void limitsTheNumberOfReportedMistakes() throws Exception {
    write("name: node-1\n");
    publish();
    StringBuilder wrong = new StringBuilder();
    for (int i = 0; i < 30; i++) {
      wrong.append("k").append(i).append(": x\n");
    }
    write(wrong);
    await().atMost(PATIENCE).until(() -> !publisher.warnings().isEmpty());
    assertEquals(11, publisher.warnings().size());
    assertEquals(
        file + ": there are more errors; correct the first ones to see them",
        publisher.warnings().get(10));
  }

  @Test
  void logsAnInvalidFileOnceAndChangesNothing() throws Exception {
    write("name: node-1\n");
    publish();
    write("name: node-1\nhealthCheckTimeout: 9\nnmae: x\n");
    await().atMost(PATIENCE).until(() -> !publisher.warnings().isEmpty());
    List<String> expected =
        List.of(
            file
                + ":3: nmae: is not a known key; did you mean name?; rejected, the previous configuration stays active",
            file
                + ":2: healthCheckTimeout: 9 has no unit; write a duration such as 30s, 5m or 1h30m; rejected, the previous configuration stays active");
    assertEquals(expected, publisher.warnings());
    assertEquals(300_000L, property(CORE, "healthCheckTimeoutMillis"));
    write("name: node-1\nhealthCheckTimeout: 9m\n");
    await()
        .atMost(PATIENCE)
        .until(() -> property(CORE, "healthCheckTimeoutMillis").equals(540_000L));
    assertEquals(expected, logged(Level.ERROR));
    await().atMost(PATIENCE).until(publisher::warnings, List.of()::equals);
  }

  @Test
  void overwritesTheStateOfAnEarlierRun() throws Exception {
    write("name: node-1\ndataDir: /old\nhealthCheckTimeout: 9m\n");
    publish();
    Configuration other = admin.getConfiguration("somebody.else", "?");
    other.update(org.osgi.framework.FrameworkUtil.asDictionary(Map.of("kept", "yes")));
    publisher.deactivate();
    framework.stop();
    write("dataDir: /new\n");
    startFramework(frameworkProperty("e2d.config.file").value(file.toString()));
    assertEquals("/old", property(CORE, "dataDir"), "Config Admin has kept it");
    publish();
    assertEquals("", property(CORE, "name"));
    assertEquals("/new", property(CORE, "dataDir"));
    assertEquals("/new", property(ETCD, "dataDir"));
    assertEquals(300_000L, property(CORE, "healthCheckTimeoutMillis"));
    assertEquals("yes", property("somebody.else", "kept"));
  }

  @Test
  void doesNotWriteTheSameConfigurationAgain() throws Exception {
    write("name: node-1\ndiscovery: {initialPeers: [\"a:1\"]}\n");
    publish();
    long before = changes("sh.crit.e2d.discovery.static");
    publisher.deactivate();
    publish();
    assertEquals(before, changes("sh.crit.e2d.discovery.static"));
  }

  @Test
  void acceptsTextFromStandardInput() throws Exception {
    framework.stop();
    startFramework(frameworkProperty("e2d.config.text").value("name: piped\n"));
    publish();
    assertEquals("piped", property(CORE, "name"));
  }

  @Test
  void acceptsNeitherFileNorText() throws Exception {
    framework.stop();
    startFramework();
    publish();
    assertEquals(1, property(CORE, "requiredClusterSize"));
  }

  @Test
  void refusesUnknownDiscoveryIfTheTypesAreKnown() throws Exception {
    framework.stop();
    startFramework(
        frameworkProperty("e2d.config.text").value("discovery: {type: magic}\n"),
        frameworkProperty("e2d.discovery.types").value("a/b, c"));
    publish();
    assertNull(property(CORE, "name"));
    assertTrue(logged(Level.ERROR).get(0).contains("known: a/b, c, static"));
  }

  /** In one step, so that the publisher never sees an empty file in between. */
  private void write(CharSequence text) throws IOException {
    Path next = Files.writeString(file.resolveSibling("next"), text);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
