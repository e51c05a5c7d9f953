package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Waits;
import sh.crit.e2d.testkit.browser.Chromium;
import sh.crit.e2d.testkit.cloud.RealS3;
import sh.crit.e2d.testkit.net.FreePorts;
import sh.crit.e2d.testkit.slots.Slots;

/** Every view of every node reports an unusable store, and a new backup, in time. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
@Slots(Slots.CLUSTER + 1)
class StoreOutageIT {
  private final Map<Node, String> pages = new LinkedHashMap<>();
  private Path dir;
  private RealS3 server;
  private ThreeNodes cluster;
  private Chromium browser;
  private int writes;

  enum Fault {
    DIRECTORY_IS_A_FILE,
    BUCKET_IS_GONE,
    SERVER_HANGS
  }

  @BeforeAll
  void form(@TempDir Path temporary) throws IOException {
    assumeTrue(Chromium.isInstalled(), Chromium.MISSING);
    dir = temporary;
    Files.createDirectories(dir.resolve("objects/bucket"));
    Files.createDirectories(dir.resolve("folder"));
    server = new RealS3(dir.resolve("objects"), dir.resolve("s3-server.log"));
    cluster = new ThreeNodes(dir, settings(Fault.DIRECTORY_IS_A_FILE));
    for (Node node : cluster.all()) {
      Map<String, String> variables = new HashMap<>(RealS3.ENVIRONMENT);
      variables.put("E2D_WEB_ADDR", node.address() + ":" + FreePorts.next(ThreeNodes.HOSTS));
      node.environment(variables);
    }
    cluster.form();
    browser = new Chromium(dir.resolve("browser"));
    cluster.all().forEach(node -> pages.put(node, StatusPageIT.address(node, "url")));
  }

  private String settings(Fault fault) {
    return fault == Fault.DIRECTORY_IS_A_FILE
        ? "snapshot: {file: 'file://%s/etcd.snapshot'}%n".formatted(dir.resolve("folder"))
        : "snapshot: {file: 's3://bucket/etcd.snapshot', s3: {endpoint: '%s', pathStyle: true}}%n"
            .formatted(server.endpoint());
  }

  @AfterAll
  void close() throws IOException {
    if (cluster != null) {
      cluster.close();
      server.close();
    }
    if (browser != null) {
      browser.close();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "DIRECTORY_IS_A_FILE, false",
    "DIRECTORY_IS_A_FILE, true",
    "BUCKET_IS_GONE, false",
    "BUCKET_IS_GONE, true",
    "SERVER_HANGS, false",
    "SERVER_HANGS, true"
  })
  void everyViewSaysSoWithinAMinute(Fault fault, boolean written) throws IOException {
    cluster.configure(settings(fault));
    Node leader = cluster.leader();
    String store = fault == Fault.DIRECTORY_IS_A_FILE ? "file:" : "s3:";
    for (Node node : cluster.all()) {
      await().until(() -> node.ask("snapshot", "status").out().contains(store));
    }
    everyNodeReportsANewBackup(leader);

    long broken = System.nanoTime();
    apply(fault, true);
    try {
      if (written) {
        leader.put("key", "value " + writes++);
      }
      for (Node node : cluster.all()) {
        browser.driver.get(pages.get(node));
        browser.awaitText("#sentence", "Degraded: backups are failing");
      }
      assertWithin(Duration.ofMinutes(1), broken, fault + (written ? " with writes" : ""));
      cluster.all().forEach(node -> assertAllViewsFail(node, written));
    } finally {
      apply(fault, false);
    }
  }

  private void everyNodeReportsANewBackup(Node leader) {
    awaitAll(status -> assessment(status, "condition").equals("Healthy"));
    leader.put("key", "value " + writes++);
    String time =
        JsonParser.parseString(leader.awaitSuccess("snapshot", "-o", "json").out())
            .getAsJsonObject()
            .get("time")
            .getAsString();
    long made = System.nanoTime();
    awaitAll(status ->
        status.get("lastSnapshot").toString().contains(time)
            && status.get("rpoSeconds").toString().equals("0"));
    assertWithin(Duration.ofSeconds(15), made, "the new backup");
  }

  private void assertAllViewsFail(Node node, boolean written) {
    JsonObject status =
        node.awaitStatus(
            "its own sign of the failure",
            its ->
                its.get("codedWarnings")
                    .toString()
                    .contains(written ? "backup-failed" : "store-unreadable"));
    assertEquals("Degraded", assessment(status, "condition"));
    assertTrue(assessment(status, "data").contains("at risk"), status.toString());
    assertEquals(written, !status.get("rpoSeconds").isJsonNull(), status.toString());
    assertEquals(1, node.ask("health").exit());
    String metrics =
        await().until(() -> metrics(node), text -> text.contains("e2d_data_at_risk 1"));

    assertEquals(written, metrics.contains("e2d_backup_rpo_seconds"));
    browser.driver.get(pages.get(node));
    browser.awaitText(
        "#assessment", written ? "oldest write that is not backed up" : "unknown: backups");
    assertTrue(browser.driver.getTitle().startsWith("Degraded"), browser.driver.getTitle());
    assertFalse(browser.text("main").contains("writes are backed up"), browser.text("main"));
  }

  private String metrics(Node node) throws IOException {
    try (InputStream in = URI.create(pages.get(node) + "metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static void assertWithin(Duration limit, long since, String what) {
    Duration took = Waits.since(since);
    System.out.println("all nodes report " + what + " after " + Waits.seconds(took));
    assertTrue(took.compareTo(limit) < 0, what + " took " + took);
  }

  private void awaitAll(Predicate<JsonObject> condition) {
    cluster.all().forEach(node -> node.awaitStatus("the backups", condition));
  }

  private static String assessment(JsonObject status, String field) {
    return status.getAsJsonObject("assessment").get(field).getAsString();
  }

  private void apply(Fault fault, boolean on) throws IOException {
    Path place = dir.resolve(fault == Fault.BUCKET_IS_GONE ? "objects/bucket" : "folder");
    Path aside = dir.resolve("aside");
    if (fault == Fault.SERVER_HANGS) {
      server.freeze(on);
    } else if (on) {
      Files.move(place, aside);
      if (fault == Fault.DIRECTORY_IS_A_FILE) {
        Files.createFile(place);
      }
    } else {
      Files.deleteIfExists(place);
      Files.move(aside, place);
    }
  }
}
