package sh.crit.e2d.vitals.internal.local;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Measurements.Progress;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;

/**
 * Measures how long a member has lacked a revision that other members have. A member that trails
 * slightly under load reaches each revision a moment later, so its lag time stays short. Not
 * thread-safe.
 */
final class RevisionLag {
  private static final long MOMENT_MILLIS = 3_000;
  private static final int MAX_MARKS = 1_000;

  /** A revision that the member lacks, and when other members were first seen to have it. */
  private record Mark(long revision, long millis) {}

  /** The lag in time and in revisions, as reported in {@link Progress}. */
  record Behind(long millis, long revisions) {
    static final Behind NOT = new Behind(0, 0);
    static final Behind UNKNOWN = new Behind(Measurements.UNKNOWN, Measurements.UNKNOWN);
  }

  private final Deque<Mark> marks = new ArrayDeque<>();

  /**
   * Compares the member's status with what the other members reported before that status was
   * requested.
   */
  Behind next(long now, MemberStatus own, List<DataDescriptor> others) {
    long goal = goal(own, others);
    marks.removeIf(mark -> mark.revision() <= own.revision() || mark.revision() > goal);
    if (goal > (marks.isEmpty() ? own.revision() : marks.getLast().revision())
        && marks.size() < MAX_MARKS) {
      marks.addLast(new Mark(goal, now));
    }
    long millis = marks.isEmpty() ? 0 : now - marks.getFirst().millis();
    return millis < MOMENT_MILLIS
        ? Behind.NOT
        : new Behind(millis / 1000 * 1000, goal - own.revision());
  }

  /**
   * Returns the revision that the member should reach. One member with damaged data must not make
   * all others seem behind, so a peer's revision is used only if that peer has a longer Raft log,
   * or if most peers have reached that revision. Peers in an earlier term are ignored, because they
   * may have a history that a recovery has discarded.
   */
  private static long goal(MemberStatus own, List<DataDescriptor> others) {
    List<DataDescriptor> peers =
        others.stream()
            .filter(data -> data.isOf(own.clusterId()) && data.memberId() != own.memberId())
            .filter(data -> data.term() >= own.term())
            .toList();
    long[] revisions = peers.stream().mapToLong(DataDescriptor::revision).sorted().toArray();
    long ofMost = peers.isEmpty() ? 0 : revisions[(revisions.length - 1) / 2];
    return peers.stream()
        .filter(data -> data.index() > own.index())
        .mapToLong(DataDescriptor::revision)
        .reduce(ofMost, Math::max);
  }

  boolean isSuspect() {
    return !marks.isEmpty();
  }
}
