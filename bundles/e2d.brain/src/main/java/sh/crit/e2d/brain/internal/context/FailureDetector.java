package sh.crit.e2d.brain.internal.context;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.brain.MemberFailures;
import sh.crit.e2d.brain.Memory;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;

/**
 * Records since when each member has been absent. Every node does this, so that the timeouts do not
 * start again when the leader changes. A member is absent when no gossip has arrived from its node
 * recently and its etcd has not answered either.
 */
public final class FailureDetector {
  /**
   * How long a member counts as reachable after its etcd has answered. Members are polled every few
   * seconds, one at a time, and may answer slowly.
   */
  private static final long ANSWER_COUNTS_NANOS = TimeUnit.SECONDS.toNanos(20);

  /**
   * A gap of at most this length between successful quorum reads is treated as a leader election,
   * and does not reset the recorded times.
   */
  private static final long ELECTION_NANOS = TimeUnit.SECONDS.toNanos(10);

  private FailureDetector() {}

  /** Returns the memory, updated with the members that are currently absent. */
  public static Memory update(RuleContext context) {
    Memory memory = context.memory();
    long now = context.nowNanos();

    long quorum = context.cluster().isPresent() ? now : memory.memberFailures().quorumNanos();
    boolean slept =
        now - memory.memberFailures().lookedNanos() > context.spec().presence().toNanos();
    if (slept || now - quorum > ELECTION_NANOS) {
      return memory.withMemberFailures(MemberFailures.begun(now, quorum));
    }
    if (context.cluster().isEmpty()) {
      Map<Long, Long> still = new TreeMap<>(memory.memberFailures().absentSince());
      context.present().forEach(p -> still.remove(p.data().memberId()));
      return memory.withMemberFailures(
          new MemberFailures(still, memory.memberFailures().learnerSince(), now, quorum));
    }
    Map<Long, Long> absent = new TreeMap<>();
    Map<Long, Long> learners = new TreeMap<>();
    for (Member member : context.cluster().get().members()) {
      if (isAbsent(context, member)) {
        absent.put(
            member.id(), memory.memberFailures().absentSince().getOrDefault(member.id(), now));
      }
      if (member.learner()) {
        learners.put(
            member.id(), memory.memberFailures().learnerSince().getOrDefault(member.id(), now));
      }
    }
    return memory.withMemberFailures(new MemberFailures(absent, learners, now, quorum));
  }

  /** Whether this node's etcd is the cluster's leader. */
  public static boolean leads(RuleContext context, ClusterReading cluster) {
    return context.etcd().running() && context.data().isOf(cluster.clusterId(), cluster.leaderId());
  }

  /**
   * Whether a reachable node has, or may have, the member's data. A node at the member's address
   * may have it, unless that node is empty and the data was seen at another address.
   */
  private static boolean isReachable(RuleContext context, Member member) {
    long cluster =
        context
            .cluster()
            .map(ClusterReading::clusterId)
            .orElseGet(() -> context.data().clusterId());
    if (DuplicateMembers.holders(context.present(), cluster, member.id()).findAny().isPresent()) {
      return true;
    }
    boolean moved =
        DuplicateMembers.holders(context.unreachable(), cluster, member.id())
            .anyMatch(p -> !member.isAt(p.peerUrl()));
    return context.present().stream()
        .filter(p -> member.isAt(p.peerUrl()))
        .anyMatch(p -> !moved || !p.data().isAbsent() || p.etcdRunning());
  }

  /**
   * Whether both the member's node and its etcd are unreachable. That alone is no reason to act.
   */
  public static boolean isAbsent(RuleContext context, Member member) {
    return isUnreachable(context, member, ANSWER_COUNTS_NANOS);
  }

  /**
   * Whether the member's node is unreachable, and its etcd has not answered within the given time.
   */
  public static boolean isUnreachable(RuleContext context, Member member, long nanos) {
    if (member.isAt(context.self().peerUrl())) {
      return false;
    }
    boolean reachable = isReachable(context, member);
    boolean answered =
        context.seen().peers().heartbeats().stream()
            .filter(p -> p.memberId() == member.id())
            .anyMatch(p -> context.nowNanos() - p.answeredNanos() <= nanos);
    return !reachable && !answered;
  }
}
