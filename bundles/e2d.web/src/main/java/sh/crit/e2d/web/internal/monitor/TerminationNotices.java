package sh.crit.e2d.web.internal.monitor;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.internal.health.Cause;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.web.internal.monitor.PeerReports.Peer;

/**
 * Holds back the alert about one missing voter while the hosting platform replaces a machine whose
 * termination it has announced. A new machine takes minutes to start, and nobody has to act
 * meanwhile. Used by one thread.
 */
final class TerminationNotices {
  private static final long GRACE_NANOS = Duration.ofMinutes(10).toNanos();

  /** When each node with a termination notice was last known to run, by node name. */
  private final Map<String, Long> ending = new HashMap<>();

  private boolean troubled;
  private long troubledSince;

  /**
   * Records the current state, and returns whether the replacement of a machine explains the
   * cluster's problem.
   *
   * @param state the headline for the alert
   * @param peers the authenticated peers
   */
  boolean explain(NodeStatusView status, Headline state, List<Peer> peers, long now) {
    note(peers, now);

    troubledSince = troubled ? troubledSince : now;
    troubled = !state.isFine();
    long serving =
        status.members().stream()
            .filter(each -> each.role() != MemberView.Role.LEARNER && each.answers())
            .count();
    // Limit the total duration of the problem, so that a platform that keeps launching and
    // terminating machines cannot suppress the alert forever.
    return now - troubledSince < GRACE_NANOS
        && serving >= status.requiredClusterSize() - 1
        && ending.entrySet().stream()
            .anyMatch(end -> now - end.getValue() < GRACE_NANOS && isCausedBy(end.getKey(), state));
  }

  private void note(List<Peer> peers, long now) {
    List<Peer> notified =
        peers.stream()
            .filter(peer -> peer.info().machine().filter(its -> its.tenure().ends()).isPresent())
            .toList();
    ending.keySet().retainAll(notified.stream().map(peer -> peer.info().name()).toList());
    for (Peer peer : notified) {
      ending.merge(peer.info().name(), now, (old, fresh) -> peer.heard() ? fresh : old);
    }
  }

  /**
   * Whether the node's termination explains the headline. The member either leaves the cluster or,
   * if its volume is kept, stays a member and becomes unreachable.
   */
  private static boolean isCausedBy(String node, Headline state) {
    return List.of(
            Cause.VOTERS_MISSING.code(), Cause.MEMBER_LOST.code() + " " + node, Cause.PAUSED.code())
        .containsAll(List.of(state.cause().split("; ", -1)));
  }
}
