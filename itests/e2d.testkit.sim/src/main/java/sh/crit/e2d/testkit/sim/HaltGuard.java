package sh.crit.e2d.testkit.sim;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;
import sh.crit.e2d.testkit.sim.etcd.SimEtcdClient;

/** Invariant 24: no node halts an etcd that serves, both when the node decides and when it acts. */
final class HaltGuard {
  private final Simulation sim;
  private final Set<Integer> mistaken = new HashSet<>();

  HaltGuard(Simulation sim) {
    this.sim = sim;
  }

  void decided(EtcdHost host, Decision decision) {
    if (decision.step().filter(Step.Halt.class::isInstance).isPresent() && serves(host)) {
      mistaken.add(host.node());
    } else {
      mistaken.remove(host.node());
    }
  }

  void stopping(EtcdHost host) {
    sim.invariants()
        .require(
            24,
            !(mistaken.contains(host.node()) && serves(host)),
            "n%d halts an etcd that serves with a quorum",
            host.node() + 1);
  }

  /** A removed member still answers for a moment, which does not count. */
  private boolean serves(EtcdHost host) {
    try {
      return new SimEtcdClient(sim.etcds(), host.node())
          .read(List.of(host.clientUrl()), Duration.ZERO)
          .member(host.disk().data().orElseThrow().memberId())
          .isPresent();
    } catch (E2dException e) {
      return false;
    }
  }
}
