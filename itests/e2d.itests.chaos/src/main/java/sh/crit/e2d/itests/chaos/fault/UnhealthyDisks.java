package sh.crit.e2d.itests.chaos.fault;

import java.time.Duration;
import java.util.regex.Pattern;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.plan.Factor;
import sh.crit.e2d.itests.harness.Waits;

/** Disks that are slow, stall, or take no writes. */
final class UnhealthyDisks {
  private static final int SLOW_IOPS = 10;
  private static final Duration LONG_ENOUGH_TO_ACT = Duration.ofSeconds(15);

  private UnhealthyDisks() {}

  /**
   * Limits {@code write_iops}, {@code write_bps} or {@code read_bps} until the end of the fault.
   */
  static void throttle(Scene scene, ChaosNode node, String what, long limit) {
    limit(node, what, limit);
    scene.atEnd(() -> limit(node, what, 0));
  }

  /** A limit of 0 is none. */
  static void limit(ChaosNode node, String what, long limit) {
    node.limits().set("blkio.throttle." + what + "_device", node.disk().device() + " " + limit);
  }

  /** A member that has led while it was unhealthy relieves nobody, until its appliance restarts. */
  static void slowLeader(Scene scene) {
    ChaosNode victim = scene.leader();
    for (ChaosNode successor : scene.others().stream().limit(1).toList()) {
      ProcessFaults.restartAppliance(successor);
      Ordered.insist(successor, "members");
    }
    scene.sicken(victim);
    throttle(scene, victim, "write_iops", SLOW_IOPS);
    scene.begun();
    if (scene.members().size() == 1) {
      scene.excuses().explainOutage();
    } else if (scene.isAlone()) {
      scene.within(
          25, "another member leads", () -> ChaosCluster.leader(scene.others()).isPresent());
    }
    scene.named(victim, "slow_disk: .*disk");
  }

  /** No member is blamed, and the leader stays. */
  static void allSlow(Scene scene) {
    scene.excuses().explainOutage();
    scene.members().forEach(node -> throttle(scene, node, "write_iops", SLOW_IOPS));
    scene.begun();
    Pattern all = Pattern.compile("^/slow_disk: ");
    scene.within(60, "the disks are blamed", () -> scene.says(scene.members().get(0), all));
    Waits.pass(LONG_ENOUGH_TO_ACT);
  }

  static void stalled(Scene scene) {
    ChaosNode victim = scene.victim();
    scene.silence(victim);
    scene.sicken(victim);
    throttle(scene, victim, "write_bps", 1);
    scene.begun();
    scene.named(victim, "disk_stalled: .*disk");
    if (scene.isAlone() && scene.members().size() > 1 && scene.stage().setUp().has(Factor.SPARES)) {
      scene.within(90, "the member is replaced", () -> scene.cluster().isRemoved(victim));
    }
  }

  static void staysFull(Scene scene) {
    ChaosNode victim = scene.victim();
    scene.atEnd(() -> ProcessFaults.restartAppliance(victim));
    fill(scene, victim);
    scene.begun();
    scene.named(victim, "(disk_fails|crash_loop): .*(full|No space)");
  }

  /** etcd allocates its files ahead, so a full disk may go unnoticed until its next start. */
  static void fill(Scene scene, ChaosNode victim) {
    scene.silence(victim);
    scene.sicken(victim);
    victim.disk().fill();
    victim.killEtcd();
    scene.atEnd(() -> {
      victim.disk().freeUpSpace();
      if (scene.stage().hasCompanions()) {
        victim.run();
      } else {
        restartIfStartFailed(victim);
      }
    });
  }

  /**
   * An appliance that is still starting when its disk runs full exits with that message. This does
   * what systemd or the kubelet would do then. Any other exit makes the run fail.
   */
  private static void restartIfStartFailed(ChaosNode node) {
    Waits.until(
        "the appliance of " + node.name(),
        () -> {
          if (node.hasExitedWith("No space left on device")
              || node.hasExitedWith("free some space")) {
            node.run();
          }
          return node.order("explain");
        });
  }

  static void readOnly(Scene scene) {
    ChaosNode victim = scene.victim();
    scene.silence(victim);
    scene.sicken(victim);
    victim.disk().fail();
    scene.atEnd(() -> {
      victim.powerOff();
      victim.run();
    });
    scene.begun();
    scene.named(victim, "(disk_fails|crash_loop): .*[Rr]ead-only");
  }
}
