package sh.crit.e2d.brain.internal.healing;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.internal.context.Checkup;
import sh.crit.e2d.brain.internal.context.MeasuredNode;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Member;

/**
 * Gives up the leadership of the local etcd while its database is stalled or is far behind
 * (situation 23 in the manual). Such a leader renews no lease, and revokes each one when it
 * expires. So the handover cannot wait until the cause is known, or until gossip has informed the
 * node that would take over.
 *
 * <p>Leases of 15 seconds survive the handover if they are renewed through another member.
 *
 * <p>With password authentication, etcd looks up the caller in the stalled database, so a request
 * to transfer the leadership cannot succeed. The process is then suspended, so that the others
 * elect a new leader. It is not killed, because that would abort a defragmentation that is making
 * progress.
 */
final class StuckLeader {
  private static final long UNREACHABLE_ELECTIONS = 4;

  /**
   * The number of election timeouts for which etcd is suspended. Followers begin an election after
   * one to two timeouts.
   */
  private static final long SUSPENDED_ELECTIONS = 3;

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

  private StuckLeader() {}

  static Optional<Healing.Treatment> treat(RuleContext context) {
    Checkup checkup = context.checkup();
    MeasuredNode self = checkup.self();
    Measurements.Progress progress = self.measurements().progress();
    long election = self.measurements().timers().electionMillis();
    // Act only if the leader still answers its peers. Otherwise Raft elects a new leader anyway.
    boolean stuck =
        progress.pid() == context.etcd().process().pid()
            && progress.answersPeers()
            && (self.isBehind()
                || (self.onlyVotes()
                    && progress.silentMillis()
                        >= UNREACHABLE_ELECTIONS * Math.max(1000, election)));
    if (!stuck || leaderId(context) != self.id() || successors(checkup).isEmpty()) {
      return Optional.empty();
    }
    boolean dispensable = checkup.reachesQuorum(self, n -> !n.is(self));
    Step step =
        new Step.GiveUpLeadership(
            self.id(),
            successors(checkup),
            Duration.ofMillis(dispensable ? SUSPENDED_ELECTIONS * Math.max(1000, election) : 0),
            context.self().clientUrl());
    HealthProblem healthProblem =
        checkup.impairment(self).orElseGet(() -> Checkup.standstill(self));
    return Optional.of(
        new Healing.Treatment(Situation.SICK_LEADER, healthProblem, step, obstacle(context)));
  }

  /**
   * Returns the leader's ID, preferably as the cluster reports it, because an unresponsive local
   * etcd cannot report that it has won or lost an election.
   */
  private static long leaderId(RuleContext context) {
    return context.cluster().map(ClusterReading::leaderId).orElse(context.etcd().leaderId());
  }

  /**
   * Returns the voters that could take over as leader, healthy ones first. Unhealthy voters are
   * included, because any voter that serves is better than the stuck leader.
   */
  private static List<Member> successors(Checkup checkup) {
    return checkup.nodes().stream()
        .filter(n -> n.votes() && n.stance() != Stance.LEFT)
        .filter(n ->
            checkup
                .impairment(n)
                .filter(a -> a.cause() == HealthProblem.Cause.DATA_DIFFERS)
                .isEmpty())
        .sorted(
            Comparator.comparing((MeasuredNode n) -> checkup.impairment(n).isPresent())
                .thenComparingLong(MeasuredNode::id))
        .map(n -> n.member().orElseThrow())
        .toList();
  }

  private static String obstacle(RuleContext context) {
    return UnhealthyLeader.hasTried(context, Step.GiveUpLeadership.class::isInstance, RETRY_NANOS)
        ? "a few seconds to pass since the last attempt"
        : UnhealthyLeader.pausedVoter(context.checkup());
  }
}
