package sh.crit.e2d.itests.chaos.fault;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.cluster.Duty;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Waits;
import sh.crit.e2d.itests.harness.history.Clientele;

/** What the owner of plain etcds does to a cluster that keeps its data. */
final class OwnerChores {
  private OwnerChores() {}

  /** During another fault, this may take changes away that no companion has read. */
  static void compact(Scene scene) {
    Clientele clients = scene.stage().clients();
    ChaosNode member = scene.others().get(0);
    if (member.endpoint().serves()) {
      clients.awaitWrite();
      long revision = clients.history().lastWritten();
      clients.checkWatch();
      run(scene, member, "compact --physical " + revision);
    }
  }

  static void defrag(Scene scene) {
    scene.excuses().explainOutage();
    scene.others().forEach(member -> run(scene, member, "defrag"));
  }

  private static void run(Scene scene, ChaosNode member, String command) {
    Commands.Result result = scene.owner().etcdctl(member, command);
    if (result.exit() != 0 && scene.isAlone()) {
      scene.violate("etcdctl " + command + " has failed: " + result.output());
    }
  }

  /** One member or each joins again, on its machine or on a new one with a new companion. */
  static void replace(Scene scene) {
    ChaosCluster cluster = scene.cluster();
    List<ChaosNode> all = scene.members();
    for (ChaosNode member : scene.random().nextBoolean() ? all : List.of(scene.victim())) {
      ChaosNode through = all.get((all.indexOf(member) + 1) % all.size());
      boolean moves = scene.random().nextBoolean();
      scene.step(
          member.name() + " replaced " + (moves ? "by a new machine" : "in place"),
          () -> {
            scene.owner().remove(member, through);
            if (moves) {
              member.powerOff();
              member.wipe();
              cluster.readdress(Map.of(member, cluster.network().unused()));
            }
            scene.owner().add(member, through, all);
            member.run();
          });
    }
  }

  static void upgrade(Scene scene) {
    String next = scene.stage().setUp().nextEtcd();
    scene.excuses().explainOutage();
    for (ChaosNode member : scene.members()) {
      scene.step(
          member.name() + " upgraded", () -> scene.owner().upgrade(member, scene.members(), next));
    }
  }

  /** The companions get their login before authentication is switched on, or some time after. */
  static void users(Scene scene) {
    scene.excuses().explainOutage();
    Runnable tell = () -> scene.cluster().setLogin(scene.stage().root());
    Runnable enable = () -> scene.owner().enableUsers(scene.members());
    boolean early = scene.random().nextBoolean();
    scene.say("the companions get their login " + (early ? "before" : "afterwards"));
    Instant begun = Instant.now();
    (early ? tell : enable).run();
    Waits.pass(Duration.ofSeconds(10));
    (early ? enable : tell).run();
    // Only a full backup has the users, and only the data directory shows that one is needed.
    CompanionVerdict verdict = new CompanionVerdict(scene.stage());
    verdict.awaitStored();
    ChaosNode recorder = verdict.awaitRecorder();
    if (recorder.duty() == Duty.COMPANION) {
      verdict.awaitBackup(recorder, begun);
    }
  }
}
