package sh.crit.e2d.core.internal.engine.step;

import java.util.List;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.notice.Notice;

/**
 * Provides the status that nodes report while one of them restarts its etcd on request. The
 * restarting node's engine does not update its status until the restart ends, which can take
 * minutes, and load balancers must not send clients to the stopped etcd meanwhile.
 */
public final class RequestedRestart {
  // The other nodes detect a restart by finding these exact texts in gossip.
  private static final String RESTARTING = "the local etcd is restarting";
  private static final String DEFRAGMENTING = "the local etcd is stopped for defragmentation";

  private RequestedRestart() {}

  /** Returns the state to report while a requested step runs. Only a restart changes it. */
  public static EngineState during(Step requested, EngineState before) {
    if (!(requested instanceof Step.RestartEtcd restart)) {
      return before;
    }
    Decision last = before.decision();
    String reason = restart.defragment() ? DEFRAGMENTING : RESTARTING;
    Decision restarting =
        new Decision(
            last.situation(),
            NodeStatus.DEGRADED,
            reason,
            last.step(),
            List.of(waitFor("the local etcd", reason)),
            last.refused(),
            last.memory());
    return new EngineState(restarting, before.seen(), before.atNanos());
  }

  /** Whether the local node is in a requested restart, which includes the shutdown of its etcd. */
  public static boolean isRunning(EngineState state) {
    return isRestart(state.decision().reason());
  }

  /** Returns a notice that this node is waiting, for each peer that reports a restart. */
  public static List<Notice> waitsFor(List<NodeInfo> peers) {
    return peers.stream()
        .filter(peer -> isRestart(peer.reason()))
        .map(peer -> waitFor("etcd on " + peer.name(), peer.reason()))
        .toList();
  }

  private static boolean isRestart(String reason) {
    return reason.equals(RESTARTING) || reason.equals(DEFRAGMENTING);
  }

  private static Notice waitFor(String etcd, String reason) {
    String work = reason.equals(DEFRAGMENTING) ? "defragmentation" : "restart";
    return WaitingState.RESTART.of(etcd, work).as(Notice::new);
  }
}
