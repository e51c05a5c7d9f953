package sh.crit.e2d.itests.chaos.fault;

import java.util.List;
import java.util.Random;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;

/**
 * A temporary fault.
 *
 * <p>Each instance is used once; {@link #end} undoes what {@link #begin} did, as far as possible.
 */
public interface Fault {
  /** Begins the fault; returns a short description. */
  String begin();

  /** Ends the fault; called once. */
  void end();

  /** Selects the target of a fault. */
  record Scene(ChaosCluster cluster, List<ChaosNode> nodes, Random random, boolean delays) {
    /** Returns one node, the leader every other time. */
    ChaosNode victim() {
      return random.nextBoolean()
          ? cluster.leader().filter(nodes::contains).orElseGet(this::any)
          : any();
    }

    private ChaosNode any() {
      return nodes.get(random.nextInt(nodes.size()));
    }

    List<ChaosNode> without(List<ChaosNode> some) {
      return nodes.stream().filter(n -> !some.contains(n)).toList();
    }
  }
}
