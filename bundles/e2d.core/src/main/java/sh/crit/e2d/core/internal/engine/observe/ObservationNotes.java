package sh.crit.e2d.core.internal.engine.observe;

import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.core.internal.engine.step.Recoveries;

/** Derives the state that a node saves from its observations, rather than from its decisions. */
public final class ObservationNotes {
  private ObservationNotes() {}

  /** Adds what must be known after a restart. Returns the same state if that has not changed. */
  public static NodeState of(NodeState state, Observation seen) {
    boolean held =
        seen.etcd().data().value().filter(d -> d.isIntact() && d.index() > 0).isPresent();
    // A recorded removal, or a request to bootstrap an empty cluster, applies only to a node
    // without data, so both are cleared.
    NodeState noted =
        held ? state.withHeldData(true).withRemovedBy(0).withStartEmpty(false) : state;
    return Recoveries.newlyReported(noted, seen).map(noted::withRecoveries).orElse(noted);
  }
}
