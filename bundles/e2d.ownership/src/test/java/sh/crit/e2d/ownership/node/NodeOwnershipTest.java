package sh.crit.e2d.ownership.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.cluster.OwnerInfo.State;
import sh.crit.e2d.ownership.Ownership;

class NodeOwnershipTest {
  private static final HomeMachine HERE = HomeMachine.of("a", "machine");

  /** A new member may have joined a clone, and must not rewrite a lost record. */
  @Test
  void aNewMemberCountsAsMovedButABootstrappingNodeDoesNot() {
    NodeOwnership empty = NodeOwnership.NONE.next(new NodeEvent.Inspected("store", 0, HERE));
    NodeEvent hasData = new NodeEvent.Inspected("store", 1, HERE);
    assertEquals(
        new HomeMachine.Joined(),
        empty.next(new NodeEvent.ClusterFound(1, true)).next(hasData).home());
    assertEquals(HERE, empty.next(hasData).home());
  }

  @Test
  void onlyAMajorityStopsAnOutdatedCluster() {
    Ownership answer =
        Ownership.of(Ownership.Verdict.APART, "cluster c2").with(Ownership.Finding.OUTDATED);
    NodeOwnership outdated =
        NodeOwnership.NONE
            .next(new NodeEvent.Inspected("store", 1, HERE))
            .next(new NodeEvent.Started(5, Optional.empty(), false))
            .next(new NodeEvent.Answered(answer, false));
    Function<State, OwnerState> beside =
        other ->
            outdated
                .next(
                    new NodeEvent.Gossiped(
                        new MemberStates(true, 3, true, List.of(other, State.NONE), false),
                        Optional.of(answer)))
                .state();
    assertEquals(new OwnerState.Outdated(), beside.apply(State.UNCHECKED));
    assertEquals(new OwnerState.Stopped("cluster c2"), beside.apply(State.OUTDATED));
  }
}
