package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.EtcdConnection;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Waits;
import sh.crit.e2d.itests.harness.history.Audit;
import sh.crit.e2d.itests.harness.history.History;
import sh.crit.e2d.itests.harness.history.Load;
import sh.crit.e2d.testkit.slots.Slots;

/** Updates and restores bundles of a cluster of three while clients write to all nodes. */
@Tag("long")
@Slots(Slots.CLUSTER)
class HotSwapIT {
  private static final String NEXT = "99.0.0";
  private static final List<String> BUNDLES =
      List.of(
          "e2d.discovery.static",
          "e2d.storage.file",
          "e2d.snapshot",
          "e2d.shell",
          "e2d.gossip",
          "e2d.crypto",
          "e2d.config",
          "e2d.etcd",
          "e2d.etcd.data",
          "e2d.etcd.client",
          "e2d.etcd.proxy",
          "e2d.etcd.restore",
          "e2d.etcd.supervisor",
          "e2d.brain",
          "e2d.standby",
          "e2d.core");

  @TempDir Path dir;
  private ThreeNodes cluster;

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Identifies a process reliably by its ID and start time. */
  private record Etcd(long pid, Optional<Instant> start) {
    static List<Etcd> all(ThreeNodes cluster) {
      return cluster.all().stream()
          .map(node -> node.etcd().orElseThrow())
          .map(process -> new Etcd(process.pid(), process.info().startInstant()))
          .toList();
    }
  }

  @Test
  void noClientNoticesAnUpdate() throws Exception {
    Path backup = Files.createDirectory(dir.resolve("backup")).resolve("etcd.snapshot");
    cluster = new ThreeNodes(dir, backupsTo(backup)).apart(dir);
    cluster.form();
    Path made = Files.createDirectory(dir.resolve("made"));
    List<Etcd> before = Etcd.all(cluster);
    List<String> members = memberIds();

    History history = new History();
    List<EtcdConnection> connections = cluster.connect(Access.OPEN);
    Load clients = new Load(history, connections, Duration.ofMillis(200), Waits.PATIENCE);

    try (clients) {
      for (int round = 0; round < BUNDLES.size(); round++) {
        update(made, round);
        clients.awaitWrite();
        assertEquals(Set.of(), clients.failures(), "by the end of round " + round);
      }
      backAtOnce();
      assertBackupsContinue(backup);
      reconfigure("second");
      reconfigure("third");
      clients.awaitWrite();
    }

    assertEquals(Set.of(), clients.failures());
    Audit.of(history, connections);
    assertEquals(List.of(), history.violations());
    assertEquals(before, Etcd.all(cluster), "no etcd has restarted");
    cluster.assertWhole();
    assertEquals(members, memberIds());
    for (Node node : cluster.all()) {
      JsonObject status = node.status().orElseThrow();
      assertEquals(0, node.e2d("health").exit(), status.toString());
      assertEquals(3, status.getAsJsonArray("present").size(), status.toString());
    }
  }

  private static String backupsTo(Path backup) {
    return "snapshot:%n  file: file://%s%n  interval: 5s%n".formatted(backup);
  }

  /**
   * A change in Config Admin reaches the bundle that makes backups and the one that stores them.
   */
  private void reconfigure(String place) throws IOException {
    Path backup = Files.createDirectory(dir.resolve(place)).resolve("etcd.snapshot");
    cluster.configure(backupsTo(backup));
    await("a backup where the configuration now says").until(() -> Files.exists(backup));
  }

  /** Each node gets another bundle, so that after all rounds each has had every one alone. */
  private void update(Path made, int round) throws IOException {
    for (int i = 0; i < cluster.all().size(); i++) {
      String bundle = BUNDLES.get((round + i) % BUNDLES.size());
      Path jar = made.resolve(bundle + ".jar");
      if (Files.notExists(jar)) {
        Files.move(PluginJar.update(made, bundle, NEXT), jar);
      }
      PluginJar.drop(jar, Plugins.directory(cluster.all().get(i)), bundle + ".jar");
    }
    for (int i = 0; i < cluster.all().size(); i++) {
      Node node = cluster.all().get(i);
      String bundle = BUNDLES.get((round + i) % BUNDLES.size());
      JsonObject plugin = Plugins.awaitState(node, bundle + ".jar", "active", NEXT);
      assertEquals(PluginJar.shippedVersion(bundle), plugin.get("replaces").getAsString());
    }
    awaitAllPresent();
  }

  private void awaitAllPresent() {
    for (Node node : cluster.all()) {
      node.awaitServing(3);
      node.awaitStatus(
          "to hear the others", s -> s.getAsJsonArray("present").size() == cluster.all().size());
    }
  }

  /** The whole appliance is what it was, on all nodes at the same time. */
  private void backAtOnce() throws IOException {
    for (Node node : cluster.all()) {
      for (String bundle : BUNDLES) {
        Files.delete(Plugins.directory(node).resolve(bundle + ".jar"));
      }
    }
    for (Node node : cluster.all()) {
      for (String bundle : BUNDLES) {
        Plugins.awaitAbsent(node, bundle + ".jar");
      }
    }
    awaitAllPresent();
  }

  private List<String> memberIds() {
    List<String> ids = new ArrayList<>();
    for (JsonElement member : cluster.all().get(0).members()) {
      ids.add(member.getAsJsonObject().get("id").getAsString());
    }
    return ids;
  }

  /** Checks the bundles that were updated. */
  private void assertBackupsContinue(Path backup) {
    Instant now = Instant.now();
    await("the next backup")
        .until(() ->
            Files.exists(backup) && Files.getLastModifiedTime(backup).toInstant().isAfter(now));
  }
}
