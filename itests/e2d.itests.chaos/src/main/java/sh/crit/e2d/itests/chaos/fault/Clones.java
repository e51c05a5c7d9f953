package sh.crit.e2d.itests.chaos.fault;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.net.Host;
import sh.crit.e2d.itests.chaos.net.Network;
import sh.crit.e2d.itests.harness.Waits;

/**
 * Copies of the members' disks run in another network, with the same store and a short retention.
 * Production then loses all its disks, and must come back with its own data and all its backups.
 */
final class Clones {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final Duration BETWEEN_QUESTIONS = Duration.ofSeconds(2);
  private static final Map<String, String> SHORT_RETENTION =
      Map.of(
          "snapshot.keep.all", "1s",
          "snapshot.keep.hourly", "1s",
          "snapshot.keep.daily", "1s",
          "snapshot.keep.atLeast", "1");

  private final Scene scene;
  private final List<ChaosNode> clones;

  private Clones(Scene scene) {
    this.scene = scene;
    this.clones = scene.cluster().lookalikes(scene.members(), SHORT_RETENTION);
    scene.atEnd(() -> clones.forEach(ChaosNode::close));
  }

  /** The clone makes the newest backup, and is switched off before production is restored. */
  static void stopped(Scene scene) {
    Clones staging = new Clones(scene);
    staging.play(() -> ChaosNode.powerOff(staging.clones));
  }

  /**
   * The clone restarts and makes a backup while production is down, and runs during the restore.
   */
  static void outliving(Scene scene) {
    Clones staging = new Clones(scene);
    staging.play(
        () -> {
          ChaosNode.powerOff(staging.clones);
          staging.start();
          staging.backUp();
        });
  }

  private void play(Runnable whileProductionIsDown) {
    List<ChaosNode> production = scene.cluster().known();
    scene.excuses().explainOutage();
    Ordered.insist(scene.members().get(0), "snapshot");
    scene.step("the disks are cloned", this::copyDisks);
    scene.stage().clients().awaitWrite();
    Ordered.insist(scene.members().get(0), "snapshot");
    SortedSet<String> backups = Losses.backups(scene.members().get(0));

    separateNetworks();
    start();
    backUp();
    awaitWarning();
    backUp();
    scene.stage().clients().awaitWrite();
    Losses.afterStoring(
        scene,
        "production wiped",
        () -> {
          ChaosNode.powerOff(production);
          production.forEach(ChaosNode::wipe);
          whileProductionIsDown.run();
          production.forEach(ChaosNode::run);
        });

    Ordered.insist(scene.members().get(0), "snapshot");
    backups.removeAll(Losses.backups(scene.members().get(0)));
    if (!backups.isEmpty()) {
      scene.violate("these backups of production are gone: " + backups);
    }
  }

  private void copyDisks() {
    List<ChaosNode> members = scene.members();
    ChaosNode.powerOff(members);
    for (int i = 0; i < members.size(); i++) {
      clones.get(i).copyDisk(members.get(i));
    }
    members.forEach(ChaosNode::run);
  }

  /** A clone that hears its original refuses to start. */
  private void separateNetworks() {
    List<Host> staging = clones.stream().map(ChaosNode::host).toList();
    List<Host> production = scene.cluster().nodes().stream().map(ChaosNode::host).toList();
    Network.part(staging, production);
    scene.atEnd(() -> Network.unite(staging, production));
  }

  private void start() {
    clones.forEach(ChaosNode::run);
    scene.say("the clone serves after " + Waits.seconds(scene.cluster().awaitWhole(clones)));
  }

  /** Each round ends with a check that production has its own value of this key. */
  private void backUp() {
    clones.get(0).endpoint().put(ChangedValues.KEY, "cloned", PATIENCE);
    Ordered.insist(clones.get(0), "snapshot");
  }

  private void awaitWarning() {
    scene.begun();
    scene.within(
        60,
        "the clone warns of two histories",
        () -> {
          Waits.pass(BETWEEN_QUESTIONS);
          return clones.get(0).e2d("status", "-o", "json").output().contains("two histories");
        });
  }
}
