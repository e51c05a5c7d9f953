package sh.crit.e2d.itests.appliance;

import static sh.crit.e2d.itests.harness.Waits.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.Distribution;
import sh.crit.e2d.itests.harness.Loopback;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Pki;
import sh.crit.e2d.testkit.browser.Chromium;
import sh.crit.e2d.testkit.cloud.RealS3;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * Makes the pictures of the manual from a real cluster. No build runs it; {@code
 * itests/tools/screenshots} does.
 */
@Slots(Slots.CLUSTER + 1)
class Screenshots {
  @TempDir Path dir;

  @Test
  void healthyDegradedAndRecovering() throws IOException {
    Path images = Files.createDirectories(Distribution.sources().resolve("docs/images"));
    Pki pki = Pki.create(dir.resolve("pki"));
    Files.createDirectories(dir.resolve("objects/backups"));
    try (RealS3 s3 = new RealS3(dir.resolve("objects"), dir.resolve("s3.log"));
        ThreeNodes cluster = new ThreeNodes(dir, settings(pki, s3));
        Chromium browser = new Chromium(dir.resolve("browser"))) {
      List<Node> nodes = cluster.all();
      for (int i = 0; i < nodes.size(); i++) {
        Map<String, String> environment = new HashMap<>(RealS3.ENVIRONMENT);
        environment.put("E2D_NAME", "etcd-" + (i + 1));
        nodes.get(i).environment(environment);
        nodes.get(i).run();
      }
      nodes.forEach(node -> node.awaitServing(3));
      Node first = nodes.get(0);
      browser.emulate("screen", "light");
      browser.driver.get(StatusPageIT.address(first, "url"));
      for (String order : List.of("move-leader", "defrag")) {
        // Writes for a minute; whether this machine is fast enough for them does not matter.
        pki.etcdctl(first, "check", "perf");
        first.ask(order).orFail();
      }
      first.ask("snapshot", "drill").orFail();
      browser.awaitText("#backups", "passed");
      browser.awaitText("#sentence", "Healthy");
      browser.screenshot("#timeline-section", images.resolve("healthy.png"));
      browser.scrollTo("#usage-section");
      browser.awaitText("#usage-total", "counted");
      // The picture shows the data directory of the packages instead of this temporary one.
      browser.driver.executeScript(
          "const code = document.getElementById('copy-unpack').previousSibling;"
              + " code.textContent = code.textContent.replace(arguments[0], '/var/lib/e2d')",
          first.dataDir().toString());
      browser.screenshot("main", images.resolve("whole.png"));

      nodes.get(2).powerOff();
      browser.awaitText("#sentence", "is unreachable; ");
      browser.screenshot("#plan-section", images.resolve("degraded.png"));

      nodes.get(1).powerOff();
      for (Node lost : nodes.subList(1, 3)) {
        Files.move(lost.dataDir(), lost.dataDir().resolveSibling("lost"));
        lost.run();
      }
      browser.emulate("screen", "dark");
      browser.awaitText("#headline", "recover");
      browser.screenshot("#plan-section", images.resolve("recovering.png"));
    }
  }

  @Test
  void whatFillsTheDatabase() throws IOException {
    try (Node node = Node.of(dir.resolve("node"), Loopback.free(), "");
        GrpcClient client = new GrpcClient(node, Access.OPEN);
        Chromium browser = new Chromium(dir.resolve("browser"))) {
      node.run();
      node.awaitServing(1);
      KubernetesLoad load = new KubernetesLoad(client);
      load.create();
      await()
          .pollInterval(Duration.ofMillis(500))
          .during(Duration.ofSeconds(75))
          .untilAsserted(load::round);
      load.deleteNamespace("shop");
      browser.emulate("screen", "light");
      browser.driver.get(StatusPageIT.address(node, "url"));
      browser.awaitText("#deletions .degraded", "shop");
      browser.scrollTo("#usage-section");
      browser.awaitText("#treemap", "pods");
      browser.screenshot(
          "#usage-section",
          "#deletions-section",
          Distribution.sources().resolve("docs/images/inside.png"));
    }
  }

  private static String settings(Pki pki, RealS3 s3) {
    return pki.settings()
        + ("snapshot: {file: 's3://backups/etcd.snapshot', interval: 30s, deltaInterval: 2s,"
                + " compression: zstd, s3: {endpoint: '%s', pathStyle: true}}")
            .formatted(s3.endpoint());
  }
}
