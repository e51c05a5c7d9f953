package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Distribution;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.testkit.room.Seats;

/** A cluster that was founded without certificates changes to TLS while clients write. */
@Tag("long")
@Seats(Seats.CLUSTER)
class TlsChangeIT {
  private ThreeNodes cluster;
  private Path pki;

  @BeforeEach
  void form(@TempDir Path dir) {
    pki = dir.resolve("pki");
    List<String> init =
        List.of(
            Distribution.bin("e2d"),
            "certs",
            "init",
            "--dir",
            pki.toString(),
            "--hosts",
            "127.0.0.1,127.0.0.2,127.0.0.3");
    Commands.attempt(init).orFail();
    cluster = new ThreeNodes(dir);
    cluster.form();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void theChangeLosesNoAcknowledgedWrite() throws Exception {
    cluster.configure("caCert: %s%ncaKey: %s%n".formatted(file("ca.crt"), file("ca.key")));
    try (Counter plain = new Counter(etcdctl("http"));
        Counter secured = new Counter(etcdctl("https"))) {
      for (Node node : cluster.all()) {
        exchange(node, Map.of("E2D_ALLOW_PLAINTEXT", "true"));
      }
      cluster.all().forEach(TlsChangeIT::awaitNothingWanted);
      plain.assertCounts();
      secured.assertCounts();
      plain.end();

      cluster.all().forEach(node -> exchange(node, Map.of()));
      cluster.all().forEach(TlsChangeIT::awaitNothingWanted);
      secured.assertCounts();
      secured.end();

      assertAllSecured();
      plain.assertKept(read(plain.key()));
      secured.assertKept(read(secured.key()));
      assertEquals("through all changes", read("kept"));
    }
  }

  private String file(String name) {
    return pki.resolve(name).toString();
  }

  /** Only the appliance ends, and another one adopts the running etcd. */
  private static void exchange(Node node, Map<String, String> environment) {
    long etcd = await("a running etcd").until(node::etcd, Optional::isPresent).orElseThrow().pid();
    node.e2d("detach").orFail();
    await().until(() -> node.jvm().isEmpty());
    assertEquals(etcd, node.etcd().orElseThrow().pid());
    node.environment(environment);
    node.run();
  }

  private static void awaitNothingWanted(Node node) {
    node.awaitStatus(
        "to have restarted its etcd as configured",
        s ->
            s.get("state").getAsString().equals("running")
                && s.getAsJsonArray("members").size() == 3
                && s.getAsJsonArray("waitingFor").isEmpty());
  }

  private void assertAllSecured() {
    for (Node node : cluster.all()) {
      for (JsonElement member : node.members()) {
        JsonObject each = member.getAsJsonObject();
        assertTrue(each.get("peerUrl").getAsString().startsWith("https://"), each.toString());
        assertTrue(each.get("clientUrl").getAsString().startsWith("https://"), each.toString());
      }
      assertNotEquals(
          0,
          node.etcdctl("--command-timeout=5s", "get", "kept").exit(),
          "clients without TLS are refused");
      assertEquals(cluster.clusterId(), node.reports("clusterId"));
    }
  }

  private String read(String key) {
    List<String> line = new ArrayList<>(etcdctl("https"));
    line.addAll(List.of("get", key, "--print-value-only"));
    return Commands.attempt(line, Map.of(), "").orFail().trim();
  }

  private List<String> etcdctl(String scheme) {
    List<String> urls = cluster.all().stream().map(node -> node.clientUrl(scheme)).toList();
    List<String> line =
        new ArrayList<>(
            List.of(Distribution.etcd("etcdctl"), "--endpoints", String.join(",", urls)));
    if (scheme.equals("https")) {
      line.addAll(List.of("--cacert", file("ca.crt")));
      line.addAll(List.of("--cert", file("client.crt"), "--key", file("client.key")));
    }
    return line;
  }
}
