package sh.crit.e2d.core.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Memory;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.core.internal.operation.OperationWait;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.InPlaceRestoreRecord;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.OperationView;

class OperationCompletionTest {
  private final Deque<EngineState> states = new ArrayDeque<>();
  private final List<String> progress = new ArrayList<>();
  private int pauses;

  private List<String> carriedOut(Operation.Kind kind, boolean done) throws E2dException {
    OperationWait wait =
        new OperationWait() {
          @Override
          public void await(CompletableFuture<Void> unused, long seconds) {
            throw new AssertionError("the order is accepted already");
          }

          @Override
          public void pause(long millis) {
            pauses++;
            if (states.size() > 1) {
              states.remove();
            }
          }
        };
    OperationView accepted = new OperationView("an order", done, "", List.of("accepted"));
    return new OperationCompletion(() -> Optional.of(states.element()), Optional::empty, wait)
        .await(Operation.of(kind, "", ""), accepted, progress::add)
        .effects();
  }

  private void then(DataDescriptor data, boolean runs, NodeStatus status, String reason) {
    then(Observations.of(data, runs, Optional.empty()), status, reason);
  }

  private void then(Observation seen, NodeStatus status, String reason) {
    Decision decision =
        new Decision(
            Situation.NONE,
            status,
            reason,
            Optional.empty(),
            List.of(),
            List.of(),
            Memory.fresh(0));
    states.add(new EngineState(decision, seen, 0));
  }

  @Test
  void leavingEndsWhenTheDataIsAside() throws E2dException {
    then(DataDescriptor.corrupt("any"), true, NodeStatus.RUNNING, "leaves in 3 s");
    then(DataDescriptor.corrupt("any"), true, NodeStatus.RUNNING, "leaves in 2 s");
    then(DataDescriptor.absent(), false, NodeStatus.WAITING, "has left");

    assertEquals(List.of("accepted", "this node has left"), carriedOut(Operation.Kind.LEAVE, true));
    assertEquals(List.of("leaves in 3 s"), progress);
  }

  @Test
  void restoreThatWasWithdrawnIsNotAwaited() throws E2dException {
    then(DataDescriptor.absent(), true, NodeStatus.RUNNING, "runs");

    assertEquals(
        "this is not done yet; e2d status shows what it waits for",
        carriedOut(Operation.Kind.RESTORE, true).get(1));
    assertEquals(40, pauses);
  }

  @Test
  void plansAndOtherOperationsAreAnsweredAtOnce() throws E2dException {
    then(DataDescriptor.absent(), false, NodeStatus.WAITING, "waits");

    assertEquals(List.of("accepted"), carriedOut(Operation.Kind.LEAVE, false));
    assertEquals(List.of("accepted"), carriedOut(Operation.Kind.PAUSE, true));
    assertEquals(0, pauses);
  }

  /** A node that restores cluster 1, and then runs with the data of another or the same one. */
  private void restores(long cluster) {
    InPlaceRestoreRecord operation =
        new InPlaceRestoreRecord(
            "m", Observations.PEER_URL, 1, List.of(Observations.PEER_URL), "b1", false);
    Observation now = Observations.of(data(1), true, Optional.empty());
    then(
        new Observation(
            now.self(),
            now.etcd(),
            now.state().withInPlaceRestore(Optional.of(operation)),
            now.peers(),
            now.cluster(),
            now.backup(),
            now.lastStep(),
            now.wallMillis()),
        NodeStatus.RUNNING,
        "runs");
    then(data(cluster), true, NodeStatus.RUNNING, "runs");
  }

  private static DataDescriptor data(long cluster) {
    return new DataDescriptor(
        DataDescriptor.State.INTACT, cluster, 7, "n1", 1, 1, 9, 9, List.of(), "");
  }

  @Test
  void restoreEndsWithAnotherCluster() throws E2dException {
    restores(2);

    assertEquals(
        "this node serves the restored cluster", carriedOut(Operation.Kind.RESTORE, true).get(1));
  }

  @Test
  void restoreOnANodeWithoutDataEndsWhenItServes() throws E2dException {
    then(DataDescriptor.absent(), false, NodeStatus.WAITING, "waits");
    then(data(2), true, NodeStatus.RUNNING, "runs");

    assertEquals(
        "this node serves the restored cluster", carriedOut(Operation.Kind.RESTORE, true).get(1));
  }

  @Test
  void restoreThatWasGivenUpIsNotDone() {
    restores(1);

    E2dException e =
        assertThrows(E2dException.class, () -> carriedOut(Operation.Kind.RESTORE, true));
    assertTrue(e.getMessage().contains("was cancelled"), e.getMessage());
  }
}
