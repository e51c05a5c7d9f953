package sh.crit.e2d.core.internal.operation.restart;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.core.internal.engine.step.Turn;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.operation.PreparedOperation;

/**
 * Keeps this node's etcd restart from overlapping with those of other nodes, using {@link Turn}.
 * Also takes terminating pods into account.
 */
public final class RestartTurn implements AutoCloseable {
  private final NodeControl control;
  private final Turn turn;
  private final PodSetReader pods;
  private final Gossip.Subscription answering;
  private volatile boolean closed;

  public RestartTurn(NodeControl control, Turn turn, PodSetReader pods) {
    this.pods = pods;
    this.control = control;
    this.turn = turn;
    this.answering = turn.answer();
  }

  /** Runs the restart, and reports this node as busy meanwhile, like {@link Turn#during}. */
  public List<String> during(PreparedOperation.Action restart) throws E2dException {
    return turn.during(restart::run);
  }

  /**
   * Refuses if the node of one of these members is busy, like {@link Turn#requireFree}, or if its
   * pod is about to terminate.
   */
  public void requireFree(List<Member> others, boolean locked) throws E2dException {
    turn.requireFree(control.present(), others, locked);
    // Check the pods last, so that no eviction is missed: a node that evicts a pod reports itself
    // as busy until the pod is terminating.
    Optional<String> threat = pods.threatTo(others);
    if (threat.isPresent()) {
      throw Turn.refused(threat.get());
    }
  }

  /** Whether this node is stopping. */
  boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    closed = true;
    answering.close();
  }
}
