package sh.crit.e2d.internal.cluster;

import sh.crit.e2d.api.service.MemberView;

/**
 * What is wrong with a member that is alive.
 *
 * @param member the member's name; empty if the problem affects all members alike, or cannot be
 *     attributed to one
 * @param summary one sentence with the member, the cause and the measurements, without a capital
 *     letter at its start and without a full stop
 * @param remedy what the operator can do, in the same form
 */
public record HealthProblem(String member, Cause cause, String summary, String remedy) {

  /**
   * The possible causes, ranked: each is more urgent than those listed after it, or explains them.
   */
  public enum Cause {
    DATA_DIFFERS,
    CRASH_LOOP,
    DISK_FAILS,
    DISK_STALLED,
    HUNG,
    LACKS_FILES,
    SLOW_DISK,
    LACKS_PROCESSOR,
    PEER_PORT_UNREACHABLE,
    SLOW_LINKS,
    BEHIND,
    LACKS_MEMORY,
    PORT_UNREACHABLE,
    CLOCK_SKEW;

    /** Whether this cause degrades the member's service to clients. The others are warnings. */
    public boolean impairs() {
      return compareTo(BEHIND) <= 0;
    }
  }

  /**
   * Returns the member's view with this problem added. The member is unhealthy if the problem
   * impairs it.
   */
  public MemberView appliedTo(MemberView view) {
    boolean impaired = !view.name().isEmpty() && member.equals(view.name()) && cause.impairs();
    return new MemberView(
        view.name(),
        view.id(),
        view.peerUrl(),
        view.clientUrl(),
        view.role(),
        impaired ? MemberView.Status.SICK : view.status(),
        view.revision(),
        view.dbSize(),
        view.stance(),
        summary(),
        view.zone());
  }
}
