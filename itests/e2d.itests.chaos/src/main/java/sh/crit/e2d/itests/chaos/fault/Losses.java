package sh.crit.e2d.itests.chaos.fault;

import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.cluster.ChaosStore;
import sh.crit.e2d.itests.harness.Waits;
import sh.crit.e2d.itests.harness.history.Audit;
import sh.crit.e2d.itests.harness.history.History;

/** Faults that may lose the latest writes. All earlier ones must still exist afterwards. */
final class Losses {
  static final Duration ON_ALL_DISKS = Duration.ofSeconds(1);
  private static final Duration WITHOUT_THEM = Duration.ofSeconds(3);

  /** Longer than a client waits for an answer. */
  static final Duration UNTIL_ALL_SEEN = Duration.ofSeconds(2);

  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final Pattern STORED = Pattern.compile("stored up to revision (\\d+)");
  private static final Pattern BACKUP = Pattern.compile("\\d{8}T\\d{6}Z-\\d+-\\p{XDigit}+");

  private Losses() {}

  /**
   * The minority goes down first, so that the others continue to write; then those lose their data.
   * Writes that only they had are lost.
   */
  static void majorityLosesData(Scene scene) {
    List<ChaosNode> left =
        Stream.generate(scene::victim).limit(scene.members().size() / 2).toList();
    List<ChaosNode> dead = scene.others();
    long safe = expectLoss(scene);
    scene.step(
        "all others wiped",
        () -> {
          Waits.pass(ON_ALL_DISKS);
          ChaosNode.powerOff(left);
          Waits.pass(WITHOUT_THEM);
          ChaosNode.powerOff(dead);
          Waits.pass(UNTIL_ALL_SEEN);
          history(scene).interrupt();
          dead.forEach(ChaosNode::wipe);
          scene.members().forEach(ChaosNode::run);
        });
    resume(scene, safe);
  }

  /** All disks are lost. What a node has called stored comes back. */
  static void totalLoss(Scene scene) {
    List<ChaosNode> all = scene.cluster().known();
    afterStoring(
        scene,
        "all wiped",
        () -> {
          scene.cluster().powerOff();
          all.forEach(ChaosNode::wipe);
          all.forEach(ChaosNode::run);
        });
  }

  /** All disks are lost right after an upgrade, and the cluster comes back in its new version. */
  static void upgradeAndTotalLoss(Scene scene) {
    scene.excuses().explainOutage();
    scene.cluster().unset("etcd.binary");
    String next = scene.stage().setUp().nextEtcd();
    for (ChaosNode member : scene.members()) {
      scene.step(member.name() + " upgraded", () -> Ordered.insist(member, "upgrade", next));
    }
    totalLoss(scene);
    for (ChaosNode member : scene.members()) {
      String version = member.endpoint().status(PATIENCE).getVersion();
      if (!version.startsWith(next + ".")) {
        scene.violate(member.name() + " has come back as " + version);
      }
    }
  }

  /** Plays a loss of all data when the writes so far are called stored in one store. */
  static void afterStoring(Scene scene, String what, Runnable loss) {
    long safe = expectLoss(scene);
    long revision = history(scene).lastWritten();
    ChaosStore store = scene.store();
    scene.stage().clients().awaitWrite();
    scene.begun();
    if (scene.within(
        60,
        "the writes are stored",
        () -> isStored(scene.cluster(), store, scene.members(), revision))) {
      scene.step(what, loss);
      resume(scene, safe);
    }
  }

  /** Whether one of these nodes says that it has the changes up to a revision in a store. */
  static boolean isStored(
      ChaosCluster cluster, ChaosStore store, List<ChaosNode> nodes, long revision) {
    return nodes.stream()
        .filter(ChaosNode::isOn)
        .map(node -> node.e2d(cluster.onStore(node, store, "snapshot", "status")).output())
        .flatMap(status -> STORED.matcher(status).results())
        .anyMatch(stored -> Long.parseLong(stored.group(1)) >= revision);
  }

  /** The operator takes the running cluster back to a point in time, and then makes a backup. */
  static void orderedRestore(Scene scene) {
    ChaosNode node = scene.victim();
    long safe = expectLoss(scene);
    long previous = node.endpoint().status(PATIENCE).getHeader().getClusterId();
    Ordered.insist(node, "backup");
    scene.stage().clients().awaitWrite();
    long revision = history(scene).lastWritten();
    Waits.until(
        "the writes are stored",
        () -> isStored(scene.cluster(), ChaosStore.FIRST, scene.members(), revision));

    scene.stage().clients().awaitWrite();
    scene.step(
        "restored to revision " + revision,
        () -> {
          Ordered.insist(node, "restore", "--at", Long.toString(revision));
          Waits.until("another cluster", () -> !Set.of(0L, previous).contains(clusterId(node)));
        });
    resume(scene, safe);
    Ordered.insist(scene.members().get(0), "snapshot");
  }

  /** Returns the IDs of the backups that a node lists, oldest first. There must be one. */
  static SortedSet<String> backups(ChaosNode node) {
    SortedSet<String> ids = new TreeSet<>();
    BACKUP
        .matcher(node.e2d("backup", "list").output())
        .results()
        .forEach(id -> ids.add(id.group()));
    if (ids.isEmpty()) {
      throw new IllegalStateException(node.name() + " lists no backup");
    }
    return ids;
  }

  private static long clusterId(ChaosNode node) {
    try {
      return node.endpoint().status(PATIENCE).getHeader().getClusterId();
    } catch (StatusRuntimeException e) {
      return 0;
    }
  }

  /** Returns how many writes have been acknowledged so far. */
  static long expectLoss(Scene scene) {
    scene.excuses().explainOutage();
    scene.stage().clients().expectLoss();
    return history(scene).acknowledged();
  }

  static void resume(Scene scene, long safe) {
    scene.stage().clients().awaitWrite();
    Audit.afterLoss(history(scene), scene.members().get(0).endpoint(), safe);
  }

  private static History history(Scene scene) {
    return scene.stage().clients().history();
  }
}
