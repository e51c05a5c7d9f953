package sh.crit.e2d.brain.internal.recovery;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.DuplicateMembers;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;

/**
 * Handles nodes whose addresses differ from those in their cluster's member list (situation 22 in
 * the manual).
 *
 * <p>A member with a new address connects to the others, and they use that connection. So the
 * member can take part as long as the leader is still at its listed address, and it then updates
 * its own entry in the member list. If no such leader can be elected, the cluster must be
 * recovered.
 *
 * <p>An etcd must not start at an address that is listed for another member. It would reject the
 * messages for that member, and their sender would conclude that it was itself removed, and exit.
 */
public final class AddressChange {
  private static final long SLOW_START_NANOS = TimeUnit.MINUTES.toNanos(1);

  private AddressChange() {}

  /**
   * Updates this member's address in the cluster, if the cluster lists it elsewhere. The local etcd
   * need not be connected yet, which matters when two members both have new addresses.
   */
  public static Optional<Decision> announce(
      RuleContext context, ClusterReading cluster, Member own) {
    String here = context.self().peerUrl();
    boolean due =
        !own.peerUrls().isEmpty()
            && !own.isAt(here)
            && context.readingIsAfterLastStep()
            && hasListened(context)
            && occupant(context, cluster.members()).isEmpty()
            && DuplicateMembers.lines(context).isEmpty();
    return due
        ? Optional.of(
                new DecisionBuilder(context, Situation.ADDRESS_CHANGED)
                    .step(
                        NodeStatus.RUNNING,
                        "the address of this node has changed",
                        new Step.UpdateAddress(cluster, own.id(), here)))
            // During the backoff after a failed update, let the other rules maintain the cluster.
            .filter(decision -> decision.step().isPresent())
        : Optional.empty();
  }

  /**
   * Delays the start of a member that is listed at another address. Either its address has changed,
   * or this machine is a clone, in which case the original shows up in gossip during the wait.
   */
  public static Optional<Decision> unlessCopied(RuleContext context, List<Member> members) {
    return members.stream()
        .filter(m -> m.id() == context.data().memberId())
        .filter(m -> !m.peerUrls().isEmpty() && !m.isAt(context.self().peerUrl()))
        .filter(m -> members.size() > 1 && !hasListened(context))
        .findFirst()
        .map(m ->
            new DecisionBuilder(context, Situation.ADDRESS_CHANGED)
                .wait(
                    NodeStatus.STARTING,
                    "the cluster lists this member at " + String.join(",", m.peerUrls()),
                    List.of(
                        WaitingState.MOMENT.of(
                            HumanText.duration(listening(context))
                                + " after the start, to detect any other node that has the same data"))));
  }

  /**
   * Removes the member if the local data is a clone from another machine. A clone may be older than
   * its original, and would vote without the writes that the original has acknowledged. The cluster
   * has a quorum and therefore all data, so the node can join again as a new member.
   */
  public static Optional<Decision> ofAnotherMachine(RuleContext context, ClusterReading cluster) {
    return cluster
        .member(context.data().memberId())
        .filter(m -> context.spec().hasDataOfAnotherMachine() && cluster.members().size() > 1)
        .filter(m -> !context.goneMachines().hasLeftVolumeHere())
        .filter(m -> !m.peerUrls().isEmpty() && !m.isAt(context.self().peerUrl()))
        .filter(m -> context.readingIsAfterLastStep())
        .map(m ->
            new DecisionBuilder(context, Situation.ADDRESS_CHANGED)
                .step(
                    NodeStatus.JOINING,
                    "the data belongs to a member on another machine, which is gone",
                    new Step.RemoveStale(cluster, m)));
  }

  private static boolean hasListened(RuleContext context) {
    return context.nowNanos() - context.memory().startedNanos() > listening(context).toNanos();
  }

  private static Duration listening(RuleContext context) {
    return context.goneMachines().hasLeftVolumeHere()
        ? context.spec().presence()
        : context.spec().listening();
  }

  /**
   * Decides what to do when a running cluster lists another member at this node's address. If
   * several nodes have swapped addresses in a cycle, one of them joins again as a new member.
   */
  public static Optional<Decision> whileOccupied(RuleContext context, ClusterReading cluster) {
    Optional<Member> occupant = occupant(context, cluster.members());
    Optional<Member> own = cluster.member(context.data().memberId());
    if (occupant.isEmpty() || own.isEmpty()) {
      return Optional.empty();
    }
    if (!context.readingIsAfterLastStep()) {
      return Optional.of(awaitOccupant(context, occupant.get()));
    }
    if (isGone(context, cluster, occupant.get())) {
      return Optional.of(
          new DecisionBuilder(context, Situation.ADDRESS_CHANGED)
              .step(
                  NodeStatus.STARTING,
                  "a member whose data is gone is listed at this node's new address",
                  new Step.RemoveStale(cluster, occupant.get())));
    }
    return isFirstOfRing(context, cluster, occupant.get())
        ? Optional.of(
            new DecisionBuilder(context, Situation.ADDRESS_CHANGED)
                .step(
                    NodeStatus.JOINING,
                    "several members have each other's previous addresses",
                    new Step.RemoveStale(cluster, own.get())))
        : Optional.of(awaitOccupant(context, occupant.get()));
  }

  /**
   * Removes a learner whose address has changed, so that its node joins again. The address is not
   * updated, because etcd may then treat the learner as a voter. A learner's data is only a copy,
   * so nothing is lost.
   */
  public static Optional<Decision> ofLearner(RuleContext context, ClusterReading cluster) {
    DecisionBuilder builder = new DecisionBuilder(context, Situation.ADDRESS_CHANGED);
    String why = "the address of this learner has changed";
    return cluster
        .member(context.data().memberId())
        .filter(m -> m.learner() && !m.peerUrls().isEmpty() && !m.isAt(context.self().peerUrl()))
        .filter(m -> hasListened(context) && DuplicateMembers.lines(context).isEmpty())
        .map(m ->
            context.readingIsAfterLastStep()
                ? builder.step(NodeStatus.JOINING, why, new Step.RemoveStale(cluster, m))
                : builder.wait(
                    NodeStatus.JOINING,
                    why,
                    List.of(WaitingState.MOMENT.of("an up-to-date member list"))));
  }

  /**
   * Stops a learner with a new address if it does not catch up. If the leader's address has changed
   * too, the two never find each other.
   */
  public static Optional<Decision> haltLearner(RuleContext context, Member own) {
    long runs = context.nowNanos() - context.etcd().process().sinceNanos();
    return Optional.of(own)
        .filter(m -> !m.peerUrls().isEmpty() && !m.isAt(context.self().peerUrl()))
        .filter(m -> runs > context.spec().healthTimeout().toNanos())
        .map(m ->
            new DecisionBuilder(context, Situation.ADDRESS_CHANGED)
                .step(
                    NodeStatus.LEARNER,
                    "the address of this learner has changed, and it does not catch up",
                    new Step.Halt(context.self().clientUrl())));
  }

  /**
   * Stops an etcd that has found no quorum since its start, because its data can be read only while
   * it is stopped. The data shows whether changed addresses prevent the quorum. That cause is
   * likely if all nodes are reachable and none can report its data.
   */
  public static Optional<Decision> inspectData(RuleContext context) {
    long timeout = Math.max(SLOW_START_NANOS, context.spec().healthTimeout().toNanos());
    boolean due =
        context.data().state() == DataDescriptor.State.UNKNOWN
            && context.runsWithoutQuorumNanos() > timeout
            && context.etcd().isReached()
            && !context.checkup().self().isLoading()
            && (context.clusterPeers().stream().anyMatch(p -> hasNewAddress(context, p.data()))
                || isNothingKnown(context));
    return due
        ? Optional.of(
            new DecisionBuilder(context, Situation.ADDRESS_CHANGED)
                .step(
                    NodeStatus.DEGRADED,
                    "etcd has had no quorum since it started; e2d must read the"
                        + " members' previous addresses from its data",
                    new Step.Halt(context.self().clientUrl())))
        : Optional.empty();
  }

  /**
   * Lists the running etcds whose data is unknown, if no member is at the address that the local
   * data lists for it. These etcds and the local one could not find each other.
   */
  public static List<Awaited> unknownEtcds(RuleContext context) {
    List<Member> members = context.data().members();
    boolean found =
        members.stream()
            .anyMatch(m ->
                (m.id() == context.data().memberId() && m.isAt(context.self().peerUrl()))
                    || context.clusterPeers().stream()
                        .anyMatch(p -> p.name().equals(m.name()) && m.isAt(p.peerUrl())));
    return found || members.isEmpty()
        ? List.of()
        : context.clusterPeers().stream()
            .filter(p -> p.etcdRunning() && p.data().state() == DataDescriptor.State.UNKNOWN)
            .map(p ->
                WaitingState.OTHER_NODE.of(
                    "etcd on " + p.name() + " to stop, so that its data can be read"))
            .toList();
  }

  private static boolean isNothingKnown(RuleContext context) {
    return context.clusterPeers().size() + 1 >= context.size()
        && context.clusterPeers().stream().allMatch(p -> p.data().members().isEmpty());
  }

  /**
   * Whether the given data lists an outdated address for this node or a reachable peer. Members are
   * matched by name.
   */
  private static boolean hasNewAddress(RuleContext context, DataDescriptor data) {
    return data.members().stream()
        .anyMatch(m ->
            (m.name().equals(context.self().name()) && !m.isAt(context.self().peerUrl()))
                || context.clusterPeers().stream()
                    .anyMatch(p -> p.name().equals(m.name()) && !m.isAt(p.peerUrl())));
  }

  /**
   * Whether this node has listened to gossip for the health check timeout without hearing from any
   * node that may have the member's data. The wait ensures that a member that is only restarting
   * does not count as gone.
   */
  public static boolean isGone(RuleContext context, ClusterReading cluster, Member member) {
    long timeout = context.spec().healthTimeout().toNanos();
    return context.nowNanos() - context.memory().startedNanos() > timeout
        && member.id() != cluster.leaderId()
        && context.seen().peers().sightings().stream()
            .filter(s -> context.nowNanos() - s.lastSeenNanos() <= timeout)
            .noneMatch(s -> mayHold(s.info(), cluster, member));
  }

  private static boolean mayHold(NodeInfo node, ClusterReading cluster, Member member) {
    return node.data().isOf(cluster.clusterId(), member.id())
        || (node.data().state() == DataDescriptor.State.UNKNOWN
            && (member.isAt(node.peerUrl()) || node.name().equals(member.name())));
  }

  private static boolean isFirstOfRing(
      RuleContext context, ClusterReading cluster, Member occupant) {
    long own = context.data().memberId();
    Optional<Member> next = Optional.of(occupant);
    for (int i = 0; i <= cluster.members().size() && next.isPresent(); i++) {
      long id = next.get().id();
      if (id == own) {
        return true;
      }
      List<NodeInfo> holders =
          DuplicateMembers.holders(context.present(), cluster.clusterId(), id).toList();
      // Require exactly one holder: right after a move, gossip shows the node at both addresses.
      next =
          holders.size() == 1 && id > own
              ? at(cluster.members(), holders.get(0).peerUrl(), id)
              : Optional.empty();
    }
    return false;
  }

  private static Optional<Member> at(List<Member> members, String peerUrl, long except) {
    return members.stream().filter(m -> m.id() != except && m.isAt(peerUrl)).findFirst();
  }

  /** The other member that is listed at this node's address. */
  public static Optional<Member> occupant(RuleContext context, List<Member> members) {
    return at(members, context.self().peerUrl(), context.data().memberId());
  }

  /** Waits until the cluster stops listing the other member at this node's address. */
  public static Decision awaitOccupant(RuleContext context, Member occupant) {
    String name = occupant.name().isEmpty() ? HexId.format(occupant.id()) : occupant.name();
    return new DecisionBuilder(context, Situation.ADDRESS_CHANGED)
        .wait(
            "the cluster still lists member " + name + " at this node's new address",
            WaitingState.OTHER_NODE.of("the new address of " + name + " in the cluster"));
  }

  /**
   * Whether none of these voters can be elected, because some are not at the addresses that the
   * others have for them. Two members can connect if one of them has the other's current address.
   *
   * @param triedInVain whether the voters' etcds have already run without electing a leader
   */
  static boolean separates(
      List<QuorumLossDetector.Survivor> holders, List<Member> voters, boolean triedInVain) {
    if (holders.stream().noneMatch(s -> holders.stream().anyMatch(s::seeksElsewhere))) {
      return false;
    }
    if (triedInVain) {
      return true;
    }
    List<QuorumLossDetector.Survivor> startable =
        holders.stream()
            .filter(s -> at(voters, s.peerUrl(), s.data().memberId()).isEmpty())
            .toList();
    return startable.stream()
        .noneMatch(candidate ->
            startable.stream()
                    .filter(s -> !s.equals(candidate) && s.mayElect(candidate))
                    .filter(s -> s.finds(candidate) || candidate.finds(s))
                    .count()
                >= ClusterSpec.quorum(voters.size()) - 1);
  }
}
