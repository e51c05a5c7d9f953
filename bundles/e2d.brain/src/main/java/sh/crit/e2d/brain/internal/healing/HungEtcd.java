package sh.crit.e2d.brain.internal.healing;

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
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;

/**
 * Restarts the local etcd when it hangs (situation 24 in the manual). Several hung members are
 * restarted one at a time. If all members hang, none is restarted, because they have a common cause
 * that e2d does not know.
 *
 * <p>A deadlocked etcd still votes, so its restart may cost the quorum, for minutes if the database
 * is large. While the quorum needs its vote, etcd is therefore restarted only if waiting does not
 * help: no client has been served for 10 seconds, etcd could not give up the leadership, or it has
 * hung for the health check timeout while a node waits to join. No node can join while the quorum
 * depends on a hung member.
 *
 * <p>An etcd that has closed its client port is not restarted, nor is one that hung during its
 * startup and still answers its peers. An etcd on a stalled disk is not killed either, because it
 * could not start again, and Raft elects another leader anyway.
 *
 * <p>If etcd had reached its limit of open files before e2d started, a hang is detected only while
 * clients write, and too late to keep short leases from expiring.
 */
final class HungEtcd {
  private static final long HANG_TIMEOUT_MILLIS = 30_000;

  /**
   * How long a node waits for each hung member that is ahead of it in the restart order. The wait
   * is limited, because that member's node may never restart it.
   */
  private static final long TURN_MILLIS = 15_000;

  /**
   * How long there must be no quorum before this node assumes that no clients are served. A single
   * failed quorum read does not prove that.
   */
  private static final long UNSERVED_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final Comparator<MeasuredNode> TURNS =
      Comparator.comparingLong(MeasuredNode::id).thenComparing(MeasuredNode::name);

  private HungEtcd() {}

  static Optional<Healing.Treatment> treat(RuleContext context) {
    Checkup checkup = context.checkup();
    long pid = context.etcd().process().pid();
    return checkup
        .hung(checkup.self())
        .filter(hung -> checkup.self().measurements().progress().pid() == pid)
        .map(hung ->
            new Healing.Treatment(
                Situation.HUNG_ETCD,
                hung,
                new Step.AbortEtcd(pid, context.self().clientUrl()),
                obstacle(context)));
  }

  private static String obstacle(RuleContext context) {
    Checkup checkup = context.checkup();
    // After a bootstrap, the member list is unknown until an etcd has answered.
    boolean listed = checkup.voters() > 0;
    MeasuredNode self = checkup.self();
    List<MeasuredNode> hung =
        checkup.nodes().stream()
            .filter(n -> (n.isVoter() || !listed) && checkup.seemsHung(n))
            .toList();
    if (hung.size() > 1 && hung.size() >= (listed ? checkup.voters() : context.size())) {
      return "the operator to restart one etcd, because all of them hang";
    }
    if (stillLeads(context)) {
      return "";
    }
    if (isNeeded(context)) {
      return "another voter to serve, because the quorum needs the vote of this member";
    }
    long timeout =
        HANG_TIMEOUT_MILLIS
            + TURN_MILLIS
                * hung.stream()
                    .filter(n -> checkup.isHung(n) && TURNS.compare(n, self) < 0)
                    .count();
    return self.measurements().progress().idleMillis() < timeout
        ? "etcd to have hung for " + HumanText.millis(timeout)
        : "";
  }

  /**
   * Whether the hung etcd is still the leader. A hung leader that could not give up the leadership
   * lets all leases expire, so waiting does not help.
   */
  private static boolean stillLeads(RuleContext context) {
    MeasuredNode self = context.checkup().self();
    return self.onlyVotes()
        && context.readingIsAfterLastStep()
        && context.cluster().filter(c -> c.voters() > 1 && c.leaderId() == self.id()).isPresent();
  }

  /**
   * Whether the quorum needs this member's vote: clients are being served, and would not be during
   * its restart. If two members hang, the first in the restart order relies on the vote of the
   * second, and the second waits until the first serves again.
   */
  private static boolean isNeeded(RuleContext context) {
    Checkup checkup = context.checkup();
    MeasuredNode self = checkup.self();
    long remaining =
        checkup.nodes().stream()
            .filter(n ->
                n.votes() || (n.onlyVotes() && checkup.isHung(n) && TURNS.compare(n, self) > 0))
            .count();
    boolean served =
        context.withoutQuorumNanos() < UNSERVED_NANOS
            || context.clusterPeers().stream().anyMatch(p -> p.status() == NodeStatus.RUNNING);
    return checkup.voters() > 1
        && self.onlyVotes()
        && remaining < checkup.quorum()
        && served
        && !holdsUpAJoin(context);
  }

  /**
   * Whether the hang blocks a join. No node can join until this member applies its log again. So
   * waiting for another voter does not help once the health check timeout has passed, and a node is
   * ready to replace the missing voter.
   */
  private static boolean holdsUpAJoin(RuleContext context) {
    Checkup checkup = context.checkup();
    List<String> withoutData =
        context.clusterPeers().stream()
            .filter(p -> p.data().isAbsent() || p.data().state() == DataDescriptor.State.CORRUPT)
            .map(NodeInfo::name)
            .toList();
    return checkup.self().measurements().progress().idleMillis()
            > context.spec().healthTimeout().toMillis()
        && checkup.nodes().stream()
            .anyMatch(n ->
                n.stance() == Stance.ACTIVE && (!n.isVoter() || withoutData.contains(n.name())));
  }
}
