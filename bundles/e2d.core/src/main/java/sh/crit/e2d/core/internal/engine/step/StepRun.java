package sh.crit.e2d.core.internal.engine.step;

import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.core.internal.state.StateStore;
import sh.crit.e2d.internal.cluster.Member;

/**
 * One execution of an engine step. It tracks the node state that was last saved, because a step may
 * save several times and fail in between.
 */
final class StepRun {
  private final StateStore store;
  private final String name;
  private NodeState state;
  private Optional<Member> added = Optional.empty();

  StepRun(StateStore store, String name, NodeState state) {
    this.store = store;
    this.name = name;
    this.state = state;
  }

  /** The name of this node. */
  String name() {
    return name;
  }

  NodeState state() {
    return state;
  }

  void save(NodeState next) throws E2dException {
    store.save(next);
    state = next;
  }

  /** The member that the step has added to the cluster, if any. */
  Optional<Member> added() {
    return added;
  }

  void noteAdded(Member member) {
    added = Optional.of(member);
  }
}
