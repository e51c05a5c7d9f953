package sh.crit.e2d.core.internal.operation.member;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.MachineInfo;
import sh.crit.e2d.internal.cluster.Member;

/**
 * Detects whether a platform, such as a cloud's scaling group, may be replacing or restarting the
 * members one at a time. The platform takes the next member down as soon as the previous one
 * serves, so no member may stop for non-urgent work during that time. Not thread-safe.
 */
public final class MemberTurnover {
  /**
   * How long the membership must have been stable. This is twice the time that an AWS instance
   * refresh usually gives a new machine.
   */
  private static final long CALM_NANOS = Duration.ofMinutes(10).toNanos();

  private Set<Long> members = Set.of();
  private Optional<Long> changedNanos = Optional.empty();

  /** Records that this node's member has just joined or come back. */
  public void noteArrival(long now) {
    changedNanos = Optional.of(now);
  }

  /** Records the current members. */
  public void note(ClusterReading cluster, long now) {
    Set<Long> present = cluster.members().stream().map(Member::id).collect(Collectors.toSet());
    if (!members.isEmpty() && !members.equals(present)) {
      changedNanos = Optional.of(now);
    }
    members = present;
  }

  /**
   * Whether the members have been the same for a while, and no other machine is about to be
   * terminated.
   */
  public boolean isCalm(List<MachineInfo> others, long now) {
    return changedNanos.filter(at -> now - at < CALM_NANOS).isEmpty()
        && others.stream().noneMatch(machine -> machine.tenure().ends());
  }
}
