package sh.crit.e2d.core.internal.engine.observe;

import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.core.internal.engine.step.Recoveries;

/** Derives the part of a node's saved state that comes from observations, not from decisions. */
public final class ObservationNotes {
  private ObservationNotes() {}

  /** Returns the state, updated with the observed facts that must survive a restart. */
  public static NodeState of(NodeState state, Observation seen) {
    boolean held =
        seen.etcd().data().value().filter(d -> d.isIntact() && d.index() > 0).isPresent();
    // A recorded removal from the cluster and a request to bootstrap an empty cluster apply only to
    // a node without data, so both are cleared once the node has data.
    NodeState noted =
        held ? state.withHeldData(true).withRemovedBy(0).withStartEmpty(false) : state;
    return Recoveries.newlyReported(noted, seen).map(noted::withRecoveries).orElse(noted);
  }
}
