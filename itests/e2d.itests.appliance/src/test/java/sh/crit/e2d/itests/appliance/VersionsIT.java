package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.EtcdConnection;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Trees;
import sh.crit.e2d.itests.harness.history.Audit;
import sh.crit.e2d.itests.harness.history.History;
import sh.crit.e2d.itests.harness.history.Load;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * A cluster of three goes through the minor versions of etcd and back by one, while a client
 * writes. The system property {@code e2d.etcd.dirs} names the directories with the etcds, separated
 * by commas.
 */
@Tag("long")
@Slots(Slots.CLUSTER)
class VersionsIT {
  private static final List<String> NEEDED = List.of("3.5", "3.6", "3.7");
  private static final String OLDEST = "3.4";

  @Test
  void losesNoWriteAndNoMember(@TempDir Path dir) throws IOException {
    List<Path> way = way();
    String settings = "etcd: {binary: %s}%n".formatted(way.get(0));
    try (ThreeNodes cluster = new ThreeNodes(dir, settings)) {
      cluster.form();
      joinAgain(cluster.all().get(2));
      cluster.assertWhole();
      History history = new History();
      List<EtcdConnection> members = cluster.connect(Access.OPEN);
      try (Load clients =
          new Load(history, members, Duration.ofMillis(500), Duration.ofSeconds(5))) {
        for (Path next : way.subList(1, way.size())) {
          changeTo(next, cluster);
          clients.awaitWrite();
        }
      }
      Audit.of(history, members);
      assertEquals(List.of(), history.violations());
    }
  }

  /** Returns the newest etcd of each minor version, up and back by one. */
  private static List<Path> way() {
    Map<String, Path> etcds = new TreeMap<>();
    EtcdBinaries.all()
        .map(EtcdBinaries::etcd)
        .sorted(Comparator.comparingInt(VersionsIT::patch))
        .forEach(etcd -> etcds.put(version(etcd).substring(0, 3), etcd));
    assumeTrue(
        etcds.keySet().containsAll(NEEDED),
        "e2d.etcd.dirs names no etcd of each of " + NEEDED + "; distribution/fetch-etcd gets them");
    List<Path> way = new ArrayList<>();
    if (etcds.containsKey(OLDEST)) {
      way.add(etcds.get(OLDEST));
    }
    NEEDED.forEach(minor -> way.add(etcds.get(minor)));
    way.add(etcds.get("3.6"));
    return way;
  }

  private static String version(Path etcd) {
    String said = Commands.attempt(List.of(etcd.toString(), "--version")).orFail();
    return said.lines().findFirst().orElseThrow().replace("etcd Version: ", "");
  }

  private static int patch(Path etcd) {
    return Integer.parseInt(version(etcd).replaceAll("^\\d+\\.\\d+\\.(\\d+).*", "$1"));
  }

  /** As a learner at first: some versions forget later that a member was promoted. */
  private static void joinAgain(Node node) {
    node.powerOff();
    Trees.delete(node.files().member());
    node.run();
    node.awaitServing(3);
  }

  private static void changeTo(Path etcd, ThreeNodes cluster) {
    Node leader = cluster.leader();
    List<Node> nodes = new ArrayList<>(cluster.all());
    nodes.sort(Comparator.comparing(leader::equals));
    String done = "";
    for (Node node : nodes) {
      done = node.confirm("upgrade", etcd.toString()).orFail();
    }
    assertTrue(done.contains("all members run etcd " + version(etcd).substring(0, 3)), done);
    cluster.assertWhole();
    for (Node node : nodes) {
      assertEquals(3, node.members().size());
    }
  }
}
