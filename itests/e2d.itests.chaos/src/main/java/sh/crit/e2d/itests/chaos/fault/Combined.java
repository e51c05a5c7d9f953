package sh.crit.e2d.itests.chaos.fault;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.net.Network;

/** Combinations of faults, and faults of more nodes than the cluster can tolerate. */
final class Combined {
  private Combined() {}

  /** More nodes than the cluster can tolerate are down for a time; their data is intact. */
  static Fault majorityDies(Fault.Scene scene) {
    List<ChaosNode> some = new ArrayList<>(scene.nodes());
    Collections.shuffle(some, scene.random());
    List<ChaosNode> dead = some.subList(0, some.size() / 2 + 1);
    return new Simple(
        names(dead) + " killed",
        () -> dead.forEach(ChaosNode::powerOff),
        () -> dead.forEach(ChaosNode::run));
  }

  /** With three nodes there is no quorum then. */
  static Fault isolatedAndKilled(Fault.Scene scene) {
    ChaosNode apart = scene.victim();
    ChaosNode killed = another(scene, apart);
    List<ChaosNode> alone = List.of(apart);
    return new Simple(
        apart.name() + " cut off, " + killed.name() + " killed",
        () -> {
          Network.part(FaultCatalog.hosts(alone), FaultCatalog.hosts(scene.without(alone)));
          killed.powerOff();
        },
        () -> {
          scene.cluster().network().heal();
          killed.run();
        });
  }

  /** A new member must be added over nearly unusable links. */
  static Fault slowAndWiped(Fault.Scene scene) {
    ChaosNode victim = scene.victim();
    return new Simple(
        victim.name() + " wiped, links " + (scene.delays() ? "late" : "narrow"),
        () -> {
          scene.nodes().forEach(n -> n.host().slow(scene.delays()));
          victim.powerOff();
          victim.wipe();
          victim.run();
        },
        scene.cluster().network()::heal);
  }

  /** Returns any of the others. */
  static ChaosNode another(Fault.Scene scene, ChaosNode than) {
    List<ChaosNode> others = scene.without(List.of(than));
    return others.get(scene.random().nextInt(others.size()));
  }

  private static String names(List<ChaosNode> nodes) {
    return String.join(", ", nodes.stream().map(ChaosNode::name).toList());
  }
}
