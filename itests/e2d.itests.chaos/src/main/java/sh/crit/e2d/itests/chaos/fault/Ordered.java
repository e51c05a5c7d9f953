package sh.crit.e2d.itests.chaos.fault;

import java.time.Duration;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.plan.Factor;
import sh.crit.e2d.itests.harness.Waits;

/**
 * Orders of an operator, through the commands of the package. A node may refuse one during another
 * fault, but not for long in a healthy cluster.
 */
final class Ordered {
  /** The only member serves nobody while it restarts or is defragmented. */
  private static final Duration PAUSE_OF_ONE = Duration.ofSeconds(15);

  private static final Duration BETWEEN_ATTEMPTS = Duration.ofSeconds(2);

  private Ordered() {}

  /** Its etcd is killed while the node is paused, so that it is not restarted. */
  static void pause(Scene scene) {
    ChaosNode victim = scene.victim();
    give(scene, victim, "pause");
    scene.atEnd(() -> insist(victim, "resume"));
    scene.silence(victim);
    victim.killEtcd();
    scene.last();
  }

  /** The victim returns as another member, or as a spare. */
  static void leave(Scene scene) {
    ChaosNode victim = scene.victim();
    give(scene, victim, "leave");
    scene.atEnd(() -> insist(victim, "resume"));
    scene.last();
  }

  /** The removed node is suspended, and must find out later. */
  static void remove(Scene scene) {
    ChaosNode victim = scene.victim();
    ProcessFaults.freezeApplianceOf(scene, victim);
    give(scene, scene.others().get(0), "remove", victim.name());
  }

  static void moveLeader(Scene scene) {
    give(scene, scene.victim(), "move-leader");
  }

  static void defrag(Scene scene) {
    if (!scene.stage().hasCompanions()) {
      inTurn(scene, "defrag");
      return;
    }
    allowPauseOfOne(scene);
    scene.others().stream()
        .filter(ChaosNode::hasAppliance)
        .findFirst()
        .ifPresentOrElse(
            companion -> give(scene, companion, "defrag", "--all"),
            () -> scene.say("no companion is left to run e2d defrag"));
  }

  /** A node can have others restart only if the gossip is authenticated. */
  static void restart(Scene scene) {
    if (scene.stage().setUp().has(Factor.TLS)) {
      inTurn(scene, "restart");
    } else {
      allowPauseOfOne(scene);
      give(scene, scene.victim(), "restart");
    }
    if (scene.isAlone()
        && scene.victim().e2d("wait", "--timeout", "10").exit() == 0
        && scene.members().stream().anyMatch(node -> node.etcd().isEmpty())) {
      scene.violate("e2d wait has returned while a member is down");
    }
  }

  private static void inTurn(Scene scene, String order) {
    allowPauseOfOne(scene);
    give(scene, scene.victim(), order, "--all");
  }

  private static void allowPauseOfOne(Scene scene) {
    if (scene.members().size() == 1) {
      scene.excuses().allowOutage(PAUSE_OF_ONE);
    }
  }

  private static void give(Scene scene, ChaosNode node, String... words) {
    if (scene.isAlone()) {
      insist(node, words);
      if (!node.e2d("audit").output().contains(words[0])) {
        scene.violate("the audit log of " + node.name() + " lacks " + words[0]);
      }
    } else if (!node.order(words)) {
      scene.say(node.name() + " has refused " + words[0]);
    }
  }

  /** Repeats an operation until it is carried out. */
  static void insist(ChaosNode node, String... words) {
    Waits.until(
        node.name() + " to carry out " + String.join(" ", words),
        () -> {
          boolean done = node.order(words);
          Waits.pass(done ? Duration.ZERO : BETWEEN_ATTEMPTS);
          return done;
        });
  }
}
