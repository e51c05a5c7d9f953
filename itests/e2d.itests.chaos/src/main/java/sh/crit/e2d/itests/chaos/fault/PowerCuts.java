package sh.crit.e2d.itests.chaos.fault;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.cluster.ChaosStore;
import sh.crit.e2d.itests.chaos.plan.Factor;
import sh.crit.e2d.itests.harness.Trees;
import sh.crit.e2d.itests.harness.Waits;

/** All machines and a directory store lose their power at a random moment of an operation. */
final class PowerCuts {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final String TIMEOUT = "cluster.healthCheckTimeout";

  /** Longer than a cluster may take to come back, so that waiting for it is a violation. */
  private static final String DEFAULT_TIMEOUT = "5m";

  private static final Function<ChaosNode, Path> MEMBER = node -> node.files().member();
  private static final Function<ChaosNode, Path> WAL = MEMBER.andThen(dir -> dir.resolve("wal"));
  private static final Function<ChaosNode, Path> SNAP = MEMBER.andThen(dir -> dir.resolve("snap"));

  private PowerCuts() {}

  /** New machines bootstrap a cluster with an empty store, while the usual cluster is off. */
  static void bootstrap(Scene scene) {
    ChaosCluster cluster = scene.cluster();
    scene.excuses().explainOutage();
    cluster.powerOff();
    scene.atEnd(() -> cluster.known().forEach(ChaosNode::run));
    Map<String, String> keys = new HashMap<>(Map.of(TIMEOUT, DEFAULT_TIMEOUT));
    if (scene.stage().setUp().has(Factor.BACKUPS)) {
      keys.put("snapshot.file", emptyStore(scene));
    }
    if (scene.stage().setUp().has(Factor.SECONDARY)) {
      Path usual = Path.of(URI.create(cluster.get(ChaosStore.SECOND.key()))).getParent();
      keys.put(ChaosStore.SECOND.key(), emptyDirectory(scene, usual.resolveSibling("bootstrap")));
    }
    List<ChaosNode> nodes = cluster.lookalikes(scene.members(), keys);
    scene.atEnd(() -> nodes.forEach(ChaosNode::close));
    CutMoment moment =
        new CutMoment(
            scene,
            nodes,
            List.of(PowerCuts::state, PowerCuts::launch, MEMBER, WAL, PowerCuts::served));
    nodes.forEach(ChaosNode::run);
    moment.await(() -> false);
    cluster.powerOffWithStore(nodes);
    nodes.forEach(ChaosNode::run);
    scene.say("the new cluster is whole after " + Waits.seconds(cluster.awaitWhole(nodes)));
    if (scene.stage().setUp().has(Factor.BACKUPS)) {
      Ordered.insist(nodes.get(0), "snapshot");
    }
  }

  private static String emptyStore(Scene scene) {
    if (scene.stage().setUp().has(Factor.STORE)) {
      return scene.cluster().minio().newBucket();
    }
    String url = emptyDirectory(scene, scene.cluster().storeDisk().root().resolve("bootstrap"));
    scene.cluster().storeDisk().sync();
    return url;
  }

  private static String emptyDirectory(Scene scene, Path parent) {
    // A store leaves a marker beside its directory, and the next round must not find that.
    Path directory = Trees.make(parent.resolve("store"));
    scene.atEnd(() -> Trees.delete(parent));
    return directory.resolve("etcd").toUri().toString();
  }

  /** The automatic restore after a loss of all disks. Every write that was stored comes back. */
  static void restore(Scene scene) {
    List<ChaosNode> all = scene.cluster().known();
    useDefaultTimeout(scene);
    Losses.afterStoring(
        scene,
        "all wiped",
        () -> {
          scene.cluster().powerOff();
          all.forEach(ChaosNode::wipe);
          CutMoment moment =
              new CutMoment(
                  scene,
                  all,
                  List.of(PowerCuts::restore, MEMBER, PowerCuts::launch, PowerCuts::served));
          all.forEach(ChaosNode::run);
          moment.await(() -> false);
          scene.cluster().powerOff();
          all.forEach(ChaosNode::run);
        });
  }

  /** Either {@code e2d restore} takes effect, or the old cluster continues with all its writes. */
  static void restoreCommand(Scene scene) {
    ChaosNode node = scene.victim();
    useDefaultTimeout(scene);
    long safe = Losses.expectLoss(scene);
    long old = clusterId(node);
    Ordered.insist(node, "snapshot");
    String newest = Losses.backups(node).last();
    scene.stage().clients().awaitWrite();
    boolean done =
        interrupt(
            scene,
            node,
            List.of(PowerCuts::state, PowerCuts::dataDir, PowerCuts::launch),
            "restore",
            newest);
    if (done && clusterId(scene.members().get(0)) == old) {
      scene.violate("e2d restore succeeded, but the old cluster is back");
    }
    Losses.resume(scene, safe);
    Ordered.insist(scene.members().get(0), "snapshot");
  }

  private static long clusterId(ChaosNode node) {
    return node.endpoint().status(PATIENCE).getHeader().getClusterId();
  }

  static void defrag(Scene scene) {
    ChaosNode node = scene.victim();
    interrupt(scene, node, List.of(SNAP, SNAP, PowerCuts::launch), "defrag");
    Ordered.insist(scene.members().get(0), "defrag");
  }

  /** The power fails during the upgrade of one member, and again after the last upgrade. */
  static void upgrade(Scene scene) {
    scene.excuses().explainOutage();
    useDefaultTimeout(scene);
    scene.cluster().unset("etcd.binary");
    String next = scene.stage().setUp().nextEtcd();
    ChaosNode victim = scene.victim();
    List<Function<ChaosNode, Path>> files =
        List.of(node -> node.files().etcdInstead(), PowerCuts::launch);
    for (ChaosNode member : scene.members()) {
      if (member == victim && interrupt(scene, member, files, "upgrade", next)) {
        requireUpgraded(scene, member);
      }
      if (!isUpgraded(scene, member)) {
        scene.step(member.name() + " upgraded", () -> Ordered.insist(member, "upgrade", next));
      }
    }
    scene.cluster().powerOff();
    powerOn(scene);
    scene.members().forEach(member -> requireUpgraded(scene, member));
  }

  private static boolean isUpgraded(Scene scene, ChaosNode member) {
    return member
        .endpoint()
        .status(PATIENCE)
        .getVersion()
        .startsWith(scene.stage().setUp().nextEtcd() + ".");
  }

  private static void requireUpgraded(Scene scene, ChaosNode member) {
    if (!isUpgraded(scene, member)) {
      scene.violate(member.name() + " was upgraded, but is back with its old version");
    }
  }

  /** The file has the old or the new content, and the new one if the command has succeeded. */
  static void configSet(Scene scene) {
    ChaosNode node = scene.victim();
    String usual = scene.cluster().get(TIMEOUT);
    scene.excuses().explainOutage();
    scene.atEnd(() -> scene.cluster().set(TIMEOUT, usual));
    String old = Trees.read(node.config());
    String edited = old.replace(TIMEOUT + ": " + usual, TIMEOUT + ": 7m");
    CutMoment moment =
        new CutMoment(
            scene, List.of(node), List.of(ChaosNode::config, any -> node.config().getParent()));
    Process command = node.startCommand("config", "set", TIMEOUT, "7m");
    moment.await(() -> !command.isAlive());
    boolean ended = !command.isAlive();
    scene.cluster().powerOff();
    String found = Trees.read(node.config());
    if (found.equals(edited) || (found.equals(old) && !ended)) {
      scene.say("the file has the " + (found.equals(old) ? "old" : "new") + " value");
    } else {
      scene.violate("after e2d config set (" + command + "), the file contains: " + found);
    }
    powerOn(scene);
  }

  /**
   * Cuts the power during a command, and waits until the cluster is back.
   *
   * @return whether the command had succeeded
   */
  private static boolean interrupt(
      Scene scene, ChaosNode node, List<Function<ChaosNode, Path>> files, String... words) {
    scene.excuses().explainOutage();
    CutMoment moment = new CutMoment(scene, scene.members(), files);
    CompletableFuture<Boolean> command =
        CompletableFuture.supplyAsync(
            () -> repeatWhileOn(node, words), Thread.ofPlatform().daemon()::start);
    moment.await(command::isDone);
    scene.cluster().powerOff();
    boolean done = command.join();
    powerOn(scene);
    return done;
  }

  /** A node may refuse a command for a while after the previous round. */
  private static boolean repeatWhileOn(ChaosNode node, String... words) {
    while (node.isOn()) {
      if (node.order(words)) {
        return true;
      }
      Waits.pass(Duration.ofSeconds(1));
    }
    return false;
  }

  private static void powerOn(Scene scene) {
    scene.step("power restored", () -> scene.cluster().known().forEach(ChaosNode::run));
  }

  private static void useDefaultTimeout(Scene scene) {
    String usual = scene.cluster().get(TIMEOUT);
    scene.cluster().set(TIMEOUT, DEFAULT_TIMEOUT);
    scene.atEnd(() -> scene.cluster().set(TIMEOUT, usual));
  }

  private static Path state(ChaosNode node) {
    return node.files().state();
  }

  private static Path dataDir(ChaosNode node) {
    return node.files().dataDir();
  }

  private static Path restore(ChaosNode node) {
    return node.files().restore();
  }

  private static Path launch(ChaosNode node) {
    return node.files().etcdLaunch();
  }

  private static Path served(ChaosNode node) {
    return node.files().machine();
  }
}
