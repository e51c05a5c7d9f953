package sh.crit.e2d.itests.chaos.fault;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.cluster.Fleet;
import sh.crit.e2d.itests.chaos.plan.Factor;
import sh.crit.e2d.itests.harness.Waits;

/** Machines that never return, and whose replacements have new addresses. */
final class ReplacedMachines {
  private static final String TIMEOUT = "cluster.healthCheckTimeout";
  private static final Duration UNTIL_IN_FORCE = Duration.ofSeconds(4);
  private static final Duration BETWEEN_QUESTIONS = Duration.ofSeconds(2);
  private static final Duration LONG_ENOUGH_TO_RESTORE = Duration.ofSeconds(45);
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private ReplacedMachines() {}

  /** A machine ends without a warning. */
  static void killed(Scene scene) {
    if (scene.isAlone()) {
      useDefaultTimeout(scene);
    }
    ChaosNode victim = scene.victim();
    long member = memberId(victim);
    scene.cluster().fleet().terminate(List.of(victim));
    scene.last();
    replace(scene, victim, member);
  }

  /** The platform announces the end of a machine, and waits for its node. */
  static void announced(Scene scene) {
    useDefaultTimeout(scene);
    ChaosCluster cluster = scene.cluster();
    Fleet fleet = cluster.fleet();
    ChaosNode victim = scene.victim();
    long member = memberId(victim);
    if (keepsVolumes(scene)) {
      scene.silence(victim);
    } else {
      // A group of one launches the next machine first.
      cluster.discover(2);
      cluster.known().forEach(ChaosNode::run);
    }
    fleet.announceEnd(victim);
    scene.begun();
    if (scene.within(60, "the machine is released", () -> fleet.isReleased(victim))) {
      if (!keepsVolumes(scene) && !cluster.isRemoved(victim)) {
        scene.violate(victim.name() + " has released its machine while it is a member");
      }
      fleet.terminate(List.of(victim));
      scene.last();
      replace(scene, victim, member);
    }
  }

  /**
   * With the short timeout of the other faults, any unreachable member would be removed in time.
   */
  private static void useDefaultTimeout(Scene scene) {
    String before = scene.cluster().get(TIMEOUT);
    scene.cluster().set(TIMEOUT, "5m");
    scene.atEnd(() -> scene.cluster().set(TIMEOUT, before));
    Waits.pass(UNTIL_IN_FORCE);
  }

  private static void replace(Scene scene, ChaosNode victim, long member) {
    launch(scene, List.of(victim));
    boolean whole =
        scene.within(
            hasPlatform(scene) ? 45 : 75, "all seats are taken", scene.cluster()::hasAllMembers);
    if (whole
        && keepsVolumes(scene)
        && scene.isAlone()
        && (victim.etcd().isEmpty() || memberId(victim) != member)) {
      scene.violate(victim.name() + " has lost its seat, although its volume was kept");
    }
  }

  /** The survivors may lack the latest writes. */
  static void majority(Scene scene) {
    List<ChaosNode> dead =
        Stream.generate(scene::victim).limit(scene.members().size() / 2 + 1).toList();
    if (keepsVolumes(scene)) {
      moveVolumes(scene, dead);
      return;
    }
    List<ChaosNode> left = scene.others();
    long safe = Losses.expectLoss(scene);
    Waits.pass(Losses.ON_ALL_DISKS);
    scene.cluster().fleet().terminate(dead);
    Waits.pass(Losses.UNTIL_ALL_SEEN);
    scene.stage().clients().history().interrupt();
    scene.step(
        "a majority replaced",
        () -> {
          launch(scene, dead);
          followAdvice(scene, left);
        });
    Losses.resume(scene, safe);
  }

  /** A spare stays, and remembers that the members had data. */
  static void all(Scene scene) {
    List<ChaosNode> dead = scene.members();
    if (keepsVolumes(scene)) {
      moveVolumes(scene, dead);
      return;
    }
    Losses.afterStoring(
        scene,
        "all members replaced",
        () -> {
          scene.cluster().fleet().terminate(dead);
          launch(scene, dead);
          followAdvice(scene, scene.cluster().known());
        });
  }

  /** All machines are only stopped, so an empty one must wait for them. Nothing may be lost. */
  static void stopped(Scene scene) {
    Fleet fleet = scene.cluster().fleet();
    List<ChaosNode> all = scene.cluster().known();
    scene.excuses().explainOutage();
    fleet.stop(all);
    fleet.withEmptyMachine(node -> {
      Waits.until(
          node.name() + " to name e2d forget",
          () -> {
            Waits.pass(BETWEEN_QUESTIONS);
            return node.etcd().isPresent()
                || node.e2d("status", "-o", "json").output().contains("e2d forget");
          });
      if (Waits.within(LONG_ENOUGH_TO_RESTORE, () -> node.etcd().isPresent())) {
        scene.violate(node.name() + " has started a cluster beside stopped machines");
      }
    });
    scene.step("the stopped machines run again", () -> fleet.start(all));
  }

  /** Nothing may be lost, although the platform says that the machines are gone. */
  private static void moveVolumes(Scene scene, List<ChaosNode> dead) {
    useDefaultTimeout(scene);
    scene.excuses().explainOutage();
    scene.cluster().fleet().terminate(dead);
    scene.last();
    scene.step("the volumes are on new machines", () -> launch(scene, dead));
  }

  /** Without a platform's proof, the operator gives one order, and only if a node names it. */
  private static void followAdvice(Scene scene, List<ChaosNode> asked) {
    if (!hasPlatform(scene)) {
      Waits.until(
          "a cluster, or an order that a node names and accepts",
          () -> {
            Waits.pass(BETWEEN_QUESTIONS);
            return asked.stream().anyMatch(node -> node.endpoint().serves() || obey(scene, node));
          });
    }
  }

  private static boolean obey(Scene scene, ChaosNode node) {
    String status = node.e2d("status", "-o", "json").output();
    boolean done =
        (status.contains("e2d forget") && node.order("forget"))
            || (status.contains("e2d recover") && node.order("recover", "--from", node.name()));
    if (done) {
      scene.say(node.name() + " has carried out the order that it named");
    }
    return done;
  }

  /** The only voter hands the cluster to its spare, and becomes the spare. */
  static void soleVoterLeaves(Scene scene) {
    ChaosNode victim = scene.victim();
    Ordered.insist(victim, "leave");
    scene.atEnd(() -> Ordered.insist(victim, "resume"));
    scene.within(
        60,
        "the spare is the only voter",
        () -> victim.etcd().isEmpty() && scene.cluster().hasAllMembers());
  }

  private static void launch(Scene scene, List<ChaosNode> nodes) {
    scene.cluster().fleet().launch(nodes, keepsVolumes(scene));
  }

  private static long memberId(ChaosNode node) {
    return node.endpoint().status(PATIENCE).getHeader().getMemberId();
  }

  private static boolean keepsVolumes(Scene scene) {
    return scene.stage().setUp().has(Factor.VOLUMES);
  }

  private static boolean hasPlatform(Scene scene) {
    return scene.stage().setUp().has(Factor.PLATFORM);
  }
}
