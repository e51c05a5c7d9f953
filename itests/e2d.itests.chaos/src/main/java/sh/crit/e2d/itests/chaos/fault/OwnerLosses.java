package sh.crit.e2d.itests.chaos.fault;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.harness.EtcdConnection;
import sh.crit.e2d.itests.harness.Waits;
import sh.crit.e2d.itests.harness.history.History;

/** The owner of plain etcds puts another cluster in the place of the one that was backed up. */
final class OwnerLosses {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private OwnerLosses() {}

  /** The newest state or an earlier one is restored, and the companions go on by themselves. */
  static void restore(Scene scene) {
    CompanionVerdict verdict = new CompanionVerdict(scene.stage());
    scene.stage().clients().awaitWrite();
    long safe = history(scene).acknowledged();
    long earlier = verdict.awaitStored();
    verdict.awaitStored();
    lose(scene);
    ChaosNode companion = scene.cluster().appliances().get(0);
    restore(
        scene,
        scene.random().nextBoolean()
            ? Export.by(companion)
            : Export.by(companion, "--at", "" + earlier),
        safe);
  }

  private static void restore(Scene scene, Export export, long safe) {
    boolean sameToken = scene.random().nextBoolean();
    if (!sameToken) {
      scene.owner().changeToken();
    }
    replace(
        scene,
        "revision %d restored with %s token"
            .formatted(export.revision(), sameToken ? "the same" : "another"),
        () -> scene.owner().restore(scene.members(), export.file()));
    goOn(scene, safe);
  }

  /** An empty cluster with another ID. */
  static void rebuild(Scene scene) {
    scene.owner().changeToken();
    rebuildSame(scene);
  }

  /** An empty cluster, which has the same ID if the initial members had the same addresses. */
  static void rebuildSame(Scene scene) {
    displace(
        scene,
        "rebuilt empty",
        () -> {
          scene.owner().found(scene.members());
          if (scene.owner().hasUsers()) {
            scene.owner().enableUsers(scene.cluster().awaitMembers());
          }
        });
  }

  /** The cluster goes back to a snapshot of etcdctl, whose revision is not raised. */
  static void rollback(Scene scene) {
    ChaosNode member = scene.members().get(0);
    Path file = member.output().resolveSibling("saved.db");
    Waits.until(
        "a snapshot", () -> scene.owner().etcdctl(member, "snapshot save " + file).exit() == 0);
    displace(scene, "rolled back", () -> scene.owner().restore(scene.members(), file));
  }

  /**
   * The machines go back to snapshots of their disks, and new writes soon pass the last revision.
   */
  static void oldDisks(Scene scene) {
    scene.step("disks copied", () -> scene.owner().copyDisks(scene.members()));
    displace(
        scene,
        "started from old disks",
        () -> {
          scene.owner().useOldDisks(scene.members());
          EtcdConnection etcd = scene.cluster().awaitMembers().get(0).endpoint();
          long lost =
              history(scene).lastWritten() - etcd.status(PATIENCE).getHeader().getRevision();
          for (long i = 0; i < 2 * lost; i++) {
            etcd.put("anew", "write " + i, PATIENCE);
          }
        });
  }

  /** What was stored stays the choice, until the owner restores it or accepts the new state. */
  private static void displace(Scene scene, String what, Runnable how) {
    CompanionVerdict verdict = new CompanionVerdict(scene.stage());
    long safe = history(scene).acknowledged();
    long stored = verdict.awaitStored();
    lose(scene);
    Instant lost = Instant.now();
    boolean strangers = replace(scene, what, how);
    ChaosNode first = scene.members().get(0);
    first.endpoint().put(ChangedValues.KEY, what, PATIENCE);
    verdict.awaitBackup(first, lost);
    scene.cluster().appliances().forEach(verdict::awaitUnhealthy);
    Export export = strangers ? Export.byStranger(first) : Export.by(first);
    export.compare(scene.stage(), stored, Optional.empty());
    if (scene.random().nextBoolean()) {
      restore(scene, export, safe);
    } else {
      first.endpoint().put(ChangedValues.KEY, ChangedValues.RIGHT, PATIENCE);
      Ordered.insist(first, "snapshot", "--replace-newer");
      scene.say(first.name() + " has accepted the new state");
      goOn(scene, 0);
    }
  }

  private static void lose(Scene scene) {
    scene.excuses().explainOutage();
    scene.stage().clients().stop();
    scene.members().forEach(ChaosNode::killEtcd);
  }

  /**
   * The companions run all the time, or are restarted, or have lost their disks too.
   *
   * @return whether they have lost them
   */
  private static boolean replace(Scene scene, String what, Runnable how) {
    int harm = scene.random().nextInt(3);
    if (harm > 0) {
      ChaosNode.powerOff(scene.members());
    }
    if (harm > 1) {
      scene.members().forEach(ChaosNode::wipe);
    }
    scene.step(
        what + ", beside " + List.of("running", "restarted", "new").get(harm) + " companions", how);
    scene.members().forEach(ChaosNode::run);
    return harm > 1;
  }

  /** Starts the clients again, of whose first writes so many must still exist. */
  private static void goOn(Scene scene, long safe) {
    history(scene).interrupt();
    history(scene).expectRestore();
    Losses.resume(scene, safe);
    scene.stage().clients().start();
    scene.stage().clients().settle(scene.members().get(0).endpoint());
  }

  private static History history(Scene scene) {
    return scene.stage().clients().history();
  }
}
