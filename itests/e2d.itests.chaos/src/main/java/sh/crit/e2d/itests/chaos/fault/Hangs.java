package sh.crit.e2d.itests.chaos.fault;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.plan.Factor;
import sh.crit.e2d.itests.harness.Waits;

/** Etcds that hang, mostly in a real {@link Deadlock}. */
final class Hangs {
  private static final int HEALED_SECONDS = 60;

  /** The harness notices a deadlock one second after it has begun. */
  private static final int RELIEVED_SECONDS = 10 - 1;

  /** Longer than a node waits before it restarts a hung etcd. */
  private static final Duration BEYOND_PATIENCE = Duration.ofSeconds(45);

  private static final Duration UNTIL_LIMIT_IS_KNOWN = Duration.ofSeconds(10);

  private static final int UNTIL_CONNECTED_SECONDS = 5;

  private Hangs() {}

  /** SIGSTOP freezes the whole process, which is the easy case. */
  static void stopped(Scene scene) {
    ChaosNode victim = scene.victim();
    ProcessHandle etcd = victim.etcd().orElseThrow();
    scene.excuses().justify(victim.name(), Excuses.HUNG_ETCD);
    ProcessFaults.freezeEtcdOf(scene, victim);
    scene.begun();
    healed(scene, victim, etcd, HEALED_SECONDS);
  }

  static void follower(Scene scene) {
    ChaosNode victim = scene.follower();
    ProcessHandle etcd = Deadlock.cause(scene, victim);
    scene.begun();
    healed(scene, victim, etcd, HEALED_SECONDS);
  }

  static void leader(Scene scene) {
    ChaosNode victim = scene.leader();
    scene.silence(victim);
    ProcessHandle etcd = Deadlock.cause(scene, victim);
    scene.begun();
    relieved(scene);
    healed(scene, victim, etcd, HEALED_SECONDS);
  }

  private static void relieved(Scene scene) {
    if (scene.isAlone() && !scene.others().isEmpty()) {
      scene.within(
          RELIEVED_SECONDS,
          "another member leads",
          () -> ChaosCluster.leader(scene.others()).isPresent());
    }
  }

  /** The etcd also takes no new connections, which alone would be no reason to restart it. */
  static void atLimitOfFiles(Scene scene) {
    boolean leads = scene.random().nextBoolean();
    boolean leaksFirst = scene.random().nextBoolean();
    ChaosNode victim = scene.members().size() == 1 ? scene.leader() : scene.follower();
    UnhealthyMachines.limitFiles(scene, victim);
    // etcd starts before its node, which can ask it later only if it has connected by then.
    Ordered.insist(victim, "members");
    Waits.pass(scene.stage().bound(UNTIL_CONNECTED_SECONDS));
    if (leads) {
      Waits.until(victim.name() + " to lead", () -> ChangedValues.takesLead(scene, victim));
      scene.say(victim.name() + " leads now");
    }
    scene.say(leaksFirst ? "the leak comes first" : "the deadlock comes first");
    ProcessHandle etcd =
        Deadlock.cause(
            scene,
            victim,
            () -> {
              if (leaksFirst) {
                UnhealthyMachines.leakConnections(scene, victim);
                Waits.pass(UNTIL_LIMIT_IS_KNOWN);
              }
            });
    if (!leaksFirst) {
      UnhealthyMachines.leakConnections(scene, victim);
    }
    scene.begun();
    relieved(scene);
    healed(scene, victim, etcd, HEALED_SECONDS);
  }

  /** Both still vote, so clients are served all the time if the two are restarted in turn. */
  static void twoFollowers(Scene scene) {
    ChaosNode one = scene.follower();
    ChaosNode other = scene.follower();
    ProcessHandle first = Deadlock.cause(scene, one);
    ProcessHandle second = Deadlock.cause(scene, other);
    scene.begun();
    healed(scene, one, first, 2 * HEALED_SECONDS);
    healed(scene, other, second, 2 * HEALED_SECONDS);
  }

  /**
   * The quorum rests on the vote of the hung member, until the dead ones return. A spare can join
   * only after a restart of that member, which is then worth an outage.
   */
  static void withOthersDead(Scene scene) {
    ChaosNode leader = scene.currentLeader();
    ChaosNode victim = scene.follower();
    List<ChaosNode> dead =
        Stream.generate(scene::follower).limit(scene.members().size() / 2).toList();
    ProcessHandle etcd = Deadlock.cause(scene, victim);
    ChaosNode.powerOff(dead);
    AtomicLong served = new AtomicLong(System.nanoTime());
    boolean ended =
        Waits.within(
            BEYOND_PATIENCE,
            () -> {
              if (etcd.isAlive() && leader.endpoint().serves()) {
                served.set(System.nanoTime());
              }
              return !etcd.isAlive();
            });
    if (ended && scene.stage().setUp().has(Factor.SPARES)) {
      scene.excuses().explainOutage();
    } else if (Waits.since(served.get()).compareTo(scene.stage().bound(5)) > 0) {
      scene.violate("the leader has stopped serving, although no further member was lost");
    } else if (ended) {
      scene.violate("the etcd of " + victim.name() + " was ended while the quorum rested on it");
    }
    dead.forEach(ChaosNode::run);
    scene.begun();
    healed(scene, victim, etcd, HEALED_SECONDS);
  }

  /** The appliance restarts, and finds an etcd that has never answered it. */
  static void adopted(Scene scene) {
    ChaosNode victim = scene.victim();
    if (ChaosCluster.leader(List.of(victim)).isPresent()) {
      scene.excuses().explainOutage();
    }
    ProcessHandle etcd = Deadlock.cause(scene, victim);
    ProcessFaults.restartAppliance(victim);
    scene.begun();
    healed(scene, victim, etcd, HEALED_SECONDS + 15);
  }

  /** While healing is manual or the node is paused, the hang is only named. */
  static void held(Scene scene) {
    ChaosNode victim = scene.members().size() == 1 ? scene.leader() : scene.follower();
    scene.silence(victim);
    boolean paused = scene.random().nextBoolean();
    if (paused) {
      Ordered.insist(victim, "pause");
    } else {
      ChangedValues.healByHand(scene);
    }
    ProcessHandle etcd = Deadlock.cause(scene, victim);
    long since = System.nanoTime();
    scene.begun();
    scene.named(victim, "hung: .*hangs");
    if (Waits.within(
        BEYOND_PATIENCE.minus(Waits.since(since)),
        () -> !etcd.isAlive() || scene.cluster().isRemoved(victim))) {
      scene.violate(
          "e2d has acted while " + (paused ? "the node was paused" : "healing was manual"));
    }
    if (paused) {
      Ordered.insist(victim, "resume");
    }
    scene.cluster().set(ChangedValues.HEALING, "automatic");
    scene.begun();
    healed(scene, victim, etcd, HEALED_SECONDS);
  }

  private static void healed(Scene scene, ChaosNode victim, ProcessHandle etcd, int seconds) {
    Path dump = victim.files().logs().resolve("etcd.stacks");
    boolean healed =
        scene.within(
            seconds,
            victim.name() + " serves with another etcd, or is replaced and has ended it",
            () ->
                !etcd.isAlive()
                    && (victim.endpoint().serves() || scene.cluster().isRemoved(victim)));
    if (healed && !scene.stage().setUp().has(Factor.SPARES) && !Files.exists(dump)) {
      scene.violate(victim.name() + " has kept no stack dump");
    }
  }
}
