package sh.crit.e2d.brain.internal.context;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.LocalNode;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.HealthProblem.Cause;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.MemberUrls;
import sh.crit.e2d.internal.cluster.NodeInfo;

/**
 * This node or a reachable peer, with its measurements.
 *
 * @param member the member that is listed at the node's address; empty for a spare, which is a node
 *     that is not a member
 * @param running whether the node's etcd runs
 */
public record MeasuredNode(
    LocalNode address,
    Optional<Member> member,
    boolean running,
    Stance stance,
    Measurements measurements) {
  private static final long STALLED_AFTER_ELECTIONS = 3;
  private static final long BEHIND_MILLIS = 10_000;
  private static final int LOOP_CRASHES = 3;

  /**
   * Returns this node, followed by the reachable peers that are configured for the same cluster.
   */
  static List<MeasuredNode> all(RuleContext context, List<Member> members) {
    List<MeasuredNode> nodes = new ArrayList<>();
    nodes.add(
        new MeasuredNode(
            context.self(),
            at(members, context.self().peerUrl()),
            context.etcd().running(),
            context.state().stance(),
            context.etcd().measurements()));
    for (NodeInfo peer : context.clusterPeers()) {
      nodes.add(
          new MeasuredNode(
              new LocalNode(
                  peer.name(), peer.instance(), peer.peerUrl(), peer.clientUrl(), peer.gossip()),
              at(members, peer.peerUrl()),
              peer.etcdRunning(),
              peer.stance().orElse(Stance.ACTIVE),
              peer.vitals().orElse(Measurements.NONE)));
    }
    return nodes;
  }

  private static Optional<Member> at(List<Member> members, String peerUrl) {
    return members.stream().filter(m -> m.isAt(peerUrl)).findFirst();
  }

  public String name() {
    return address.name();
  }

  /** The member's ID; 0 for a spare. */
  public long id() {
    return member.map(Member::id).orElse(0L);
  }

  public boolean is(MeasuredNode other) {
    return address.instance().equals(other.address.instance());
  }

  public boolean isVoter() {
    return member.filter(m -> !m.learner()).isPresent();
  }

  long heartbeatMillis() {
    return measurements.timers().heartbeatMillis();
  }

  /** Whether the node's etcd runs and is not known to be unresponsive. */
  public boolean answers() {
    return running
        && measurements.progress().silentMillis() <= measurements.timers().electionMillis();
  }

  /**
   * Whether the node's etcd is busy starting up. An etcd that only waits for its peers is idle, and
   * does not count.
   */
  public boolean isLoading() {
    Measurements.Progress progress = measurements.progress();
    return !progress.served()
        && progress.idleMillis() >= 0
        && progress.silentMillis() > 2 * progress.idleMillis();
  }

  public boolean isStalled() {
    return measurements.disk().stalledMillis()
        >= STALLED_AFTER_ELECTIONS * measurements.timers().electionMillis();
  }

  /**
   * Whether this voter lags behind. A learner, and an etcd that still loads its database, are
   * expected to lag and do not count.
   */
  public boolean isBehind() {
    return running
        && isVoter()
        && measurements.progress().served()
        && Math.max(measurements.progress().behindMillis(), measurements.progress().silentMillis())
            >= BEHIND_MILLIS;
  }

  /**
   * Whether the member's database is stalled, while the member still votes and writes its Raft log.
   */
  public boolean onlyVotes() {
    return running
        && isVoter()
        && !answers()
        && measurements.progress().served()
        && measurements.progress().answersPeers()
        && !isStalled();
  }

  public boolean isInCrashLoop() {
    return measurements.crashes().count() >= LOOP_CRASHES;
  }

  /** Whether a quorum can rely on this member, even if it is slow. */
  public boolean votes() {
    // If the node takes measurements but its etcd has not served yet, that etcd has just started.
    boolean starting = !measurements.equals(Measurements.NONE) && !measurements.progress().served();
    return isVoter()
        && answers()
        && !starting
        && !isStalled()
        && !isBehind()
        && !isInCrashLoop()
        && measurements.disk().failure().isEmpty();
  }

  boolean hasLink(Predicate<Measurements.Link> test) {
    for (Measurements.Link link : measurements.links()) {
      if (test.test(link)) {
        return true;
      }
    }
    return false;
  }

  Optional<Measurements.Link> linkTo(MeasuredNode other) {
    for (Measurements.Link link : measurements.links()) {
      if (MemberUrls.isSame(link.peerUrl(), other.address.peerUrl())) {
        return Optional.of(link);
      }
    }
    return Optional.empty();
  }

  Optional<HealthProblem> has(Cause cause, String summary, String remedy) {
    return Optional.of(new HealthProblem(name(), cause, summary, remedy));
  }
}
