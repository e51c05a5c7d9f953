package sh.crit.e2d.itests.chaos.fault;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.harness.Commands;

/** Processes that are killed or frozen for a few seconds, and what happens to their data then. */
final class ProcessFaults {
  private ProcessFaults() {}

  static void killEtcd(Scene scene) {
    down(scene, ChaosNode::killEtcd);
  }

  static void killAppliance(Scene scene) {
    ChaosNode victim = scene.victim();
    victim.killJvm();
    scene.atEnd(victim::run);
    scene.last();
  }

  static void killBoth(Scene scene) {
    down(scene, ChaosNode::powerOff);
  }

  static void wipe(Scene scene) {
    down(
        scene,
        victim -> {
          victim.powerOff();
          victim.wipe();
        });
  }

  /** The log of the victim is damaged. */
  static void corrupt(Scene scene) {
    down(
        scene,
        victim -> {
          victim.powerOff();
          victim.corrupt();
        });
  }

  static void fullDisk(Scene scene) {
    UnhealthyDisks.fill(scene, scene.victim());
    scene.last();
  }

  private static void down(Scene scene, Consumer<ChaosNode> how) {
    ChaosNode victim = scene.victim();
    scene.silence(victim);
    how.accept(victim);
    scene.atEnd(victim::run);
    scene.last();
  }

  static void freezeEtcd(Scene scene) {
    ChaosNode victim = scene.victim();
    // A leader may be restarted at once, and a second fault makes this one last longer.
    if (!scene.isAlone() || ChaosCluster.leader(List.of(victim)).isPresent()) {
      scene.excuses().justify(victim.name(), Excuses.HUNG_ETCD);
    }
    freezeEtcdOf(scene, victim);
    scene.last();
  }

  static void freezeAppliance(Scene scene) {
    freezeApplianceOf(scene, scene.victim());
    scene.last();
  }

  static void freezeBoth(Scene scene) {
    ChaosNode victim = scene.victim();
    freezeApplianceOf(scene, victim);
    freezeEtcdOf(scene, victim);
    scene.last();
  }

  static void freezeEtcdOf(Scene scene, ChaosNode victim) {
    scene.silence(victim);
    scene.sicken(victim);
    victim.etcd().ifPresent(etcd -> freeze(scene, etcd));
  }

  static void freezeApplianceOf(Scene scene, ChaosNode victim) {
    scene.excuses().mute(victim.name());
    victim.jvm().ifPresent(jvm -> freeze(scene, jvm));
  }

  private static void freeze(Scene scene, ProcessHandle process) {
    Commands.signal(process, "STOP");
    scene.atEnd(() -> Commands.signal(process, "CONT"));
  }

  static void powerCycle(Scene scene) {
    scene.cluster().powerOff();
    stayOff(scene, scene.cluster().known());
    scene.last();
  }

  /** More nodes than the cluster can tolerate are down for a time; their data is intact. */
  static void majorityDies(Scene scene) {
    List<ChaosNode> dead =
        Stream.generate(scene::victim).limit(scene.members().size() / 2 + 1).toList();
    ChaosNode.powerOff(dead);
    stayOff(scene, dead);
    scene.last();
  }

  private static void stayOff(Scene scene, List<ChaosNode> nodes) {
    scene.excuses().explainOutage();
    scene.atEnd(() -> nodes.forEach(ChaosNode::run));
  }

  /** Kills an appliance and starts it again, which also makes it forget what it has counted. */
  static void restartAppliance(ChaosNode node) {
    node.killJvm();
    node.run();
  }
}
