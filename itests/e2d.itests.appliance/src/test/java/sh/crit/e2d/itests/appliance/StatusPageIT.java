package sh.crit.e2d.itests.appliance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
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
import sh.crit.e2d.itests.harness.Pki;
import sh.crit.e2d.testkit.browser.Chromium;
import sh.crit.e2d.testkit.net.FreePorts;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * The status page and the alerts of one cluster with TLS; each test continues where the previous
 * one ended.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Slots(Slots.CLUSTER + 1)
class StatusPageIT {

  private final List<JsonObject> alerts = new CopyOnWriteArrayList<>();
  private final int securePort = FreePorts.next(ThreeNodes.HOSTS);
  private HttpServer webhook;
  private ThreeNodes cluster;
  private Chromium browser;

  /** Each node records the states that it sees, so the killed leader has no such event. */
  private Node witness;

  @BeforeAll
  void form(@TempDir Path dir) throws IOException {
    assumeTrue(Chromium.isInstalled(), Chromium.MISSING);
    webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    webhook.createContext(
        "/",
        exchange -> {
          alerts.add(
              JsonParser.parseString(new String(exchange.getRequestBody().readAllBytes(), UTF_8))
                  .getAsJsonObject());
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    webhook.start();
    cluster = new ThreeNodes(dir, Pki.create(dir.resolve("pki")).settings());
    for (int i = 0; i < 3; i++) {
      cluster
          .all()
          .get(i)
          .environment(
              Map.of(
                  "E2D_NAME", "n" + (i + 1),
                  "E2D_WEB_ADDR", ThreeNodes.HOSTS.get(i) + ":" + FreePorts.next(ThreeNodes.HOSTS),
                  "E2D_PAGE_ADDR", ThreeNodes.HOSTS.get(i) + ":" + securePort,
                  "E2D_ALERTS_WEBHOOK", "http://127.0.0.1:" + webhook.getAddress().getPort() + "/",
                  "E2D_ALERTS_AFTER", "4s"));
    }
    cluster.all().forEach(Node::run);
    browser = new Chromium(dir.resolve("browser"));
    cluster.all().forEach(node -> node.awaitServing(3));
  }

  @AfterAll
  void close() {
    if (cluster != null) {
      cluster.close();
      webhook.stop(0);
    }
    if (browser != null) {
      browser.close();
    }
  }

  static String address(Node node, String field) {
    String json =
        await()
            .until(() -> node.ask("page").out(), out -> out.contains("\"" + field + "\": \"http"));
    return JsonParser.parseString(json).getAsJsonObject().get(field).getAsString();
  }

  private Node leader() {
    browser.awaitText("#sentence", "Healthy");
    String name = browser.awaitText("[data-role=leader] h3", "n");
    return cluster.all().get(name.charAt(1) - '1');
  }

  private Node follower() {
    Node leader = leader();
    return cluster.all().stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
  }

  @Test
  @Order(1)
  void theLinkOfOneNodeOpensThePageOfAnotherWithTheOrdersOfAll() throws IOException {
    String link = address(cluster.all().get(0), "secureUrl").replace("127.0.0.1", "127.0.0.2");
    browser.driver.get(link);

    browser.awaitText("#sentence", "Healthy: all 3 members are up");
    assertEquals("https://127.0.0.2:" + securePort + "/", browser.driver.getCurrentUrl());
    browser.awaitText("#members", "WAL fsync");
    browser.awaitText("#certificates", "n3");

    cluster.all().get(2).ask("pause").orFail();
    browser.awaitText("#sentence", "Degraded: n3 is paused");
    cluster.all().get(2).ask("resume").orFail();
    browser.awaitText("#events", "resume → done");
    assertEquals(List.of(), browser.accessibilityViolations());
  }

  @Test
  @Order(2)
  void aKilledLeaderIsNoOutageOfAllAndIsSentOnce() {
    witness = follower();
    browser.driver.get(address(witness, "url"));
    // The next test needs the events of n3, which the witness can only fetch while n3 runs.
    browser.awaitText("#events", "resume → done");
    Node leader = leader();
    String name = leader.reports("node");
    awaitResolution();
    alerts.clear();
    browser.driver.executeScript(
        "const head = document.getElementById('headline'); window.told = '';"
            + " new MutationObserver(() => { told += head.textContent })"
            + ".observe(head, {childList: true, subtree: true})");

    leader.powerOff();

    browser.awaitText("#sentence", name + " is unreachable; ");
    String told = (String) browser.driver.executeScript("return told");
    assertFalse(told.contains("whole cluster is down"), told);
    await().until(() -> !alerts.isEmpty());
    leader.run();
    browser.awaitText("#sentence", "Healthy");
    awaitResolution();
    List<String> causes = alerts.stream().map(alert -> alert.get("cause").getAsString()).toList();
    for (int i = 1; i < causes.size(); i++) {
      assertNotEquals(causes.get(i - 1), causes.get(i), alerts.toString());
    }
  }

  private void awaitResolution() {
    await()
        .until(() ->
            alerts.isEmpty()
                || alerts.get(alerts.size() - 1).get("status").getAsString().equals("resolved"));
  }

  @Test
  @Order(3)
  void thePastSurvivesARestartOfTheAppliance() {
    browser.driver.get(address(witness, "url"));
    browser.awaitText("#sentence", "Healthy");

    witness.killJvm();
    browser.awaitText("#offline", "does not answer");
    witness.run();
    await().until(() -> browser.text("#offline").isEmpty());

    browser.driver.navigate().refresh();
    browser.awaitText("#events", "Healthy");
    browser.element("#kind option[value=state]").click();
    browser.awaitText("#events", "is unreachable");
    browser.element("#kind option[value=order]").click();
    browser.awaitText("#events", "pause → done");
    assertTrue(witness.ask("test-alert").orFail().contains("alerts.webhook"));
    assertTrue(alerts.stream().anyMatch(alert -> alert.get("topic").getAsString().equals("test")));
  }
}
