package sh.crit.e2d.itests.chaos;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.net.Network;
import sh.crit.e2d.itests.harness.EtcdConnection;
import sh.crit.e2d.itests.harness.Trees;
import sh.crit.e2d.itests.harness.Waits;
import sh.crit.e2d.itests.harness.history.Audit;
import sh.crit.e2d.itests.harness.history.History;
import sh.crit.e2d.itests.harness.history.Load;

/**
 * Three appliances upgrade etcd because of a changed configuration, while clients write and read.
 * It must run in its own namespaces.
 */
public final class Upgrades {
  private static final Logger GRPC = Logger.getLogger("io.grpc");
  private static final int SIZE = 3;

  /**
   * A client loses requests in progress when its member ends, and when leadership is transferred.
   */
  private static final int FAILURES = 2;

  private static final Duration PAUSE = Duration.ofMillis(10);
  private static final Duration DEADLINE = Duration.ofSeconds(2);
  private static final Duration CALM = Duration.ofSeconds(3);
  private static final Duration MEMBER_TIMEOUT = Duration.ofMinutes(5);

  private final ChaosCluster cluster;
  private final PrintStream out;
  private final List<String> excesses = new ArrayList<>();

  private Upgrades(ChaosCluster cluster, PrintStream out) {
    this.cluster = cluster;
    this.out = out;
  }

  /**
   * Runs the upgrades. Arguments: the unpacked appliance, and the directories of the etcds, the
   * oldest first.
   */
  public static void main(String[] words) throws IOException {
    GRPC.setLevel(Level.OFF);
    Path dir = Files.createTempDirectory("e2d-upgrades");
    List<Path> etcds = Stream.of(words).skip(1).map(d -> Path.of(d).resolve("etcd")).toList();
    List<String> violations;
    try (ChaosCluster cluster =
        new ChaosCluster(new Network(), Path.of(words[0]), dir, SIZE, SIZE, MEMBER_TIMEOUT)) {
      violations = new Upgrades(cluster, System.out).run(etcds);
    }
    violations.forEach(System.out::println);
    if (violations.isEmpty()) {
      Trees.delete(dir);
    }
    System.exit(violations.isEmpty() ? 0 : 1);
  }

  private List<String> run(List<Path> etcds) {
    cluster.set("etcd.binary", etcds.get(0));
    cluster.nodes().forEach(ChaosNode::run);
    cluster.awaitWhole(cluster.nodes());
    History history = new History();
    try (Load load = new Load(history, endpoints(), PAUSE, DEADLINE)) {
      Waits.until("the first writes", () -> history.acknowledged() > load.clients());
      for (Path next : etcds.subList(1, etcds.size())) {
        upgrade(next, history, load.clients());
      }
    }
    long lost = Audit.of(history, endpoints());
    out.printf(
        "%d writes acknowledged, %d of them lost; %d reads checked; %s%n",
        history.acknowledged(),
        lost,
        history.readsChecked(),
        history.violations().isEmpty() ? "all members have the same data" : "there are violations");
    return Stream.concat(history.violations().stream(), excesses.stream()).toList();
  }

  private void upgrade(Path next, History history, int clients) {
    Set<String> before = versions();
    Waits.pass(CALM);
    history.longestGap();
    long unanswered = history.withoutAnswer();
    long acknowledged = history.acknowledged();
    cluster.set("etcd.binary", next);
    Duration took =
        Waits.until(
            "all to run " + next,
            () -> {
              Set<String> now = versions();
              return now.size() == 1
                  && !now.equals(before)
                  && ChaosCluster.isWhole(cluster.nodes());
            });
    Waits.pass(CALM);
    long failed = history.withoutAnswer() - unanswered;
    long explained = (long) FAILURES * SIZE * clients;
    if (failed > explained) {
      excesses.add(
          "%d writes failed during the upgrade to %s, but restarts only explain %d"
              .formatted(failed, next, explained));
    }
    out.printf(
        "%s to %s in %d s: at most %d ms without an acknowledged write; %d writes acknowledged, %d"
            + " without an answer%n",
        String.join(", ", before),
        String.join(", ", versions()),
        took.toSeconds(),
        history.longestGap().toMillis(),
        history.acknowledged() - acknowledged,
        failed);
  }

  private List<EtcdConnection> endpoints() {
    return cluster.nodes().stream().map(ChaosNode::endpoint).toList();
  }

  /** Returns the versions; a node that does not answer counts as a version of its own. */
  private Set<String> versions() {
    Set<String> versions = new TreeSet<>();
    for (EtcdConnection endpoint : endpoints()) {
      try {
        versions.add(endpoint.status(DEADLINE).getVersion());
      } catch (StatusRuntimeException e) {
        versions.add("none of " + endpoint);
      }
    }
    return versions;
  }
}
