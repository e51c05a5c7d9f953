package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Loopback;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Which bundles a node and a companion run, and how a node gets more of them. */
@Tag("long")
class ModesIT {
  private static final String HOST = "127.0.0.1";
  private static final String INSTALLED = "Installed";
  private static final String ACTIVE = "Active";

  @TempDir Path dir;
  private Node node;

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void aNodeStartsBundlesWhenItNeedsThemAndKeepsItsEtcd() throws Exception {
    long etcd = startNode();
    for (String name : List.of("snapshot", "storage.file", "storage.s3", "discovery.file")) {
      assertEquals(INSTALLED, bundles().get("e2d." + name), name);
    }
    assertAllProvidersAreActive();
    node.ask("usage").orFail();
    assertEquals(INSTALLED, bundles().get("e2d.snapshot"));
    String file = dir.resolve("saved.db").toString();
    node.etcdctl("snapshot", "save", file).orFail();
    node.ask("usage", "--file", file).orFail();

    Path peers = Files.writeString(dir.resolve("peers"), HOST + "\n");
    Path backup = Files.createDirectory(dir.resolve("store")).resolve("etcd.snapshot");
    node.configure(
        "discovery: {type: file, matches: {path: %s}}%nsnapshot: {file: \"%s\"}"
            .formatted(peers, backup.toUri()));
    await("a backup").until(() -> Files.exists(backup));
    await("an answer of the file")
        .until(() -> node.ask("discover"), it -> it.exit() == 0 && it.out().contains("\"file\""));
    assertEquals(ACTIVE, bundles().get("e2d.recoverybundle"));
    assertEquals(INSTALLED, bundles().get("e2d.storage.s3"));

    swapTheStoreToS3();
    assertEquals(INSTALLED, bundles().get("e2d.discovery.dns"));
    stopAndRefreshTheBundlesOfEtcd();
    assertEquals(etcd, node.etcd().orElseThrow().pid());
  }

  private void stopAndRefreshTheBundlesOfEtcd() {
    for (String part : List.of(".data", "", ".client", ".proxy", ".restore", ".supervisor")) {
      String id =
          rows().stream().filter(row -> row[3].equals("e2d.etcd" + part)).toList().get(0)[0];
      shell("felix:stop " + id);
      node.put("stopped", part + "!");
      shell("felix:start %1$s; felix:refresh %1$s".formatted(id));
      node.put("refreshed", part + "!");
      await("all bundles to run again")
          .until(() -> ACTIVE.equals(bundles().get("e2d.etcd.supervisor")));
      node.awaitServing(1);
    }
  }

  @Test
  void aCompanionHasNothingThatManagesAndStillAnswers() {
    node = Node.of(dir.resolve("companion"), Loopback.free(), "");
    try (RealEtcd etcd = new RealEtcd("plain", dir, "http").foundAlone().awaitServing()) {
      node.asCompanion(
          "companion: {endpoints: [%s]}%nsnapshot: {file: \"%s\"}"
              .formatted(etcd.clientUrl, dir.resolve("etcd.snapshot").toUri()));
      node.run();
      node.awaitFirstBackup();

      Map<String, String> bundles = bundles();
      for (String name : List.of("gossip", "standby", "etcd.supervisor", "discovery.static")) {
        assertFalse(bundles.containsKey("e2d." + name), name);
      }
      assertTrue(node.ask("plan").orFail().contains("this node is a companion"));
      assertEquals("[]", node.ask("explain").orFail().strip());
      for (String command : List.of("pause", "takeover", "discover", "doctor")) {
        Commands.Result refused = node.ask(command);
        assertEquals(1, refused.exit(), command);
        assertTrue((refused.out() + refused.err()).contains("this node is a companion"), command);
      }
    }
  }

  private long startNode() {
    node = Node.of(dir, Loopback.free(), "");
    node.environment(
        Map.of(
            "AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "secret", "AWS_REGION", "local"));
    node.run();
    node.awaitServing(1);
    node.awaitSuccess("usage");
    return node.etcd().orElseThrow().pid();
  }

  private void assertAllProvidersAreActive() {
    String listed = node.ask("plugins").orFail();
    assertTrue(listed.contains("storage s3") && listed.contains("discovery dns/a"), listed);
    for (JsonElement each : JsonParser.parseString(listed).getAsJsonArray()) {
      assertEquals("active", each.getAsJsonObject().get("state").getAsString(), listed);
    }
  }

  private void swapTheStoreToS3() throws IOException {
    AtomicBoolean asked = new AtomicBoolean();
    HttpServer s3 =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    s3.createContext(
        "/",
        exchange -> {
          asked.set(true);
          exchange.sendResponseHeaders(403, -1);
          exchange.close();
        });
    s3.start();
    try {
      node.configure(
          "snapshot: {file: \"s3://bucket/etcd\", s3: {endpoint: \"http://%s:%d\"}}"
              .formatted(HOST, s3.getAddress().getPort()));
      await("a request to S3").untilTrue(asked);
    } finally {
      s3.stop(0);
    }
  }

  /** The state of each installed bundle, by its name. */
  private Map<String, String> bundles() {
    Map<String, String> states = new TreeMap<>();
    rows().forEach(row -> states.put(row[3], row[1]));
    return states;
  }

  /** The ID, state, level and name of each bundle. */
  private List<String[]> rows() {
    return shell("felix:lb -s")
        .lines()
        .map(line -> line.strip().split("[| ]+", -1))
        .filter(row -> row.length > 3)
        .toList();
  }

  private String shell(String line) {
    return node.e2d("shell", line).orFail();
  }
}
