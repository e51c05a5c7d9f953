package sh.crit.e2d.brain;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.internal.RuleSelector;
import sh.crit.e2d.brain.internal.context.EventMemory;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.brain.internal.context.Tenures;
import sh.crit.e2d.brain.internal.context.Zones;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.notice.Notice;

/** Decides what a node does next. Stateless and pure: the same arguments give the same decision. */
public final class Brain {
  private Brain() {}

  /**
   * Decides what this node does next.
   *
   * @param spec the cluster that the operator wants
   * @param seen what was observed
   * @param memory the memory from the previous decision, or {@link Memory#fresh}
   * @param nowNanos the current time on e2d's monotonic clock
   * @return the decision, never null; during the backoff after a failure, it is a decision to wait
   */
  public static Decision decide(ClusterSpec spec, Observation seen, Memory memory, long nowNanos) {
    Memory now = EventMemory.update(seen, memory, nowNanos);
    RuleContext context = new RuleContext(spec, seen, now, nowNanos);
    Decision decision = RuleSelector.decide(context);
    return seen.state().stance() == Stance.PAUSED ? paused(decision) : decision;
  }

  /** Returns the health problems of the reachable nodes, the most urgent first. */
  public static List<HealthProblem> healthProblems(
      ClusterSpec spec, Observation seen, long nowNanos) {
    if (!seen.hasMeasurements()) {
      return List.of();
    }
    return new RuleContext(spec, seen, Memory.fresh(nowNanos), nowNanos).checkup().healthProblems();
  }

  /** Returns the known zones of this node and of the peers that it has heard from, by peer URL. */
  public static Map<String, String> zones(ClusterSpec spec, Observation seen, long nowNanos) {
    return new Zones(new RuleContext(spec, seen, Memory.fresh(nowNanos), nowNanos)).known();
  }

  /**
   * Returns a warning if one zone holds a majority of the voters, although there are other zones.
   */
  public static Optional<String> crowdedZone(ClusterSpec spec, Observation seen, long nowNanos) {
    RuleContext context = new RuleContext(spec, seen, Memory.fresh(nowNanos), nowNanos);
    return context.cluster().flatMap(new Zones(context)::crowded);
  }

  /** Returns the other nodes that would join if the cluster needed another voter. */
  public static List<NodeInfo> spares(ClusterSpec spec, Observation seen, long nowNanos) {
    return Tenures.spares(new RuleContext(spec, seen, Memory.fresh(nowNanos), nowNanos));
  }

  /** Returns the nodes that were once reachable and are known never to return. */
  public static List<NodeInfo> gone(ClusterSpec spec, Observation seen, long nowNanos) {
    return new RuleContext(spec, seen, Memory.fresh(nowNanos), nowNanos).gone();
  }

  private static Decision paused(Decision decision) {
    List<Notice> waitingFor = new ArrayList<>();
    String withheld = decision.step().map(s -> "; it would " + s.describe()).orElse("");
    waitingFor.add(WaitingState.PAUSED.of().or(withheld).as(Notice::new));
    waitingFor.addAll(decision.waits());
    return new Decision(
        decision.situation(),
        decision.status(),
        decision.reason() + " (paused)",
        Optional.empty(),
        waitingFor,
        decision.refused(),
        decision.memory());
  }
}
