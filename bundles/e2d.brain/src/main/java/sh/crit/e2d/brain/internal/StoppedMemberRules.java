package sh.crit.e2d.brain.internal;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.internal.bootstrap.Bootstrap;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.DuplicateMembers;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.brain.internal.context.StoreOwners;
import sh.crit.e2d.brain.internal.recovery.AddressChange;
import sh.crit.e2d.brain.internal.recovery.DataMembers;
import sh.crit.e2d.brain.internal.recovery.DivergedClusters;
import sh.crit.e2d.brain.internal.recovery.ForeignData;
import sh.crit.e2d.brain.internal.recovery.QuorumLossDetector;
import sh.crit.e2d.brain.internal.recovery.Recovery;
import sh.crit.e2d.brain.internal.recovery.Successors;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.RecoveryBallot;

/** Rules for intact data without a running etcd (situations 2, 6, 7, 10, 14, 15). */
final class StoppedMemberRules {
  private static final long REMOVAL_COUNTS_NANOS = TimeUnit.SECONDS.toNanos(30);

  private StoppedMemberRules() {}

  static Decision decide(RuleContext context) {
    if (Bootstrap.neverTookPart(context.data())) {
      return new DecisionBuilder(context, Situation.BOOTSTRAP_TOGETHER)
          .step(
              NodeStatus.JOINING,
              "etcd was stopped before it wrote the first entry of its log; the data is unusable",
              new Step.MoveAside("uninitialised", 0));
    }
    return context
        .cluster()
        .map(cluster -> besideCluster(context, cluster))
        .orElseGet(() -> alone(context));
  }

  private static Decision besideCluster(RuleContext context, ClusterReading cluster) {
    DataDescriptor data = context.data();
    if (cluster.clusterId() != data.clusterId()) {
      return DivergedClusters.refuseOther(context, data.clusterId(), cluster.clusterId());
    }
    Optional<Decision> learner = AddressChange.ofLearner(context, cluster);
    if (learner.isPresent()) {
      return learner.get();
    }
    boolean listed = cluster.member(data.memberId()).isPresent();
    return ForeignData.refuse(context, cluster.members())
        .or(() -> listed ? DuplicateMembers.refuse(context) : Optional.empty())
        .or(() -> DivergedClusters.beside(context, cluster))
        .orElseGet(() -> listed ? asListed(context, cluster) : removed(context));
  }

  private static Decision asListed(RuleContext context, ClusterReading cluster) {
    Optional<Decision> occupied =
        AddressChange.unlessCopied(context, cluster.members())
            .or(() -> AddressChange.ofAnotherMachine(context, cluster))
            .or(() -> AddressChange.whileOccupied(context, cluster));
    if (occupied.isPresent()) {
      return occupied.get();
    }
    return new DecisionBuilder(context, Situation.MEMBER_RESTARTS)
        .step(
            NodeStatus.STARTING,
            "the cluster has a quorum and lists this member",
            new Step.StartExisting());
  }

  private static Decision removed(RuleContext context) {
    return new DecisionBuilder(context, Situation.REMOVED)
        .step(
            NodeStatus.JOINING,
            "the cluster has a quorum and no longer lists this member",
            new Step.MoveAside(Step.MoveAside.REMOVED, context.data().clusterId()));
  }

  private static Decision alone(RuleContext context) {
    if (wasJustRemoved(context.etcd().process(), context.nowNanos())) {
      return new DecisionBuilder(context, Situation.REMOVED)
          .wait(
              "etcd says that this member was removed from its cluster",
              WaitingState.QUORUM.of(
                  "a quorum to confirm the removal; until then the data stays where it is"));
    }
    Decision decision =
        refusal(context).orElseGet(() -> byMajority(context, DataMembers.of(context)));
    return decision
        .step()
        .filter(step -> step instanceof Step.StartExisting || step instanceof Step.Recover)
        .flatMap(any -> StoreOwners.beforeStart(context.with(decision.memory())))
        .orElse(decision);
  }

  /** Returns a refusal if etcd must not be started on this intact data while there is no quorum. */
  static Optional<Decision> refusal(RuleContext context) {
    return Successors.refuse(context)
        .or(() -> ForeignData.refuse(context, context.data().members()))
        .or(() -> DuplicateMembers.refuse(context))
        .or(() -> DivergedClusters.among(context))
        .or(() -> StoreOwners.refuse(context))
        .or(() -> StoreOwners.refuseForMember(context));
  }

  /**
   * Whether etcd recently exited with the message that its member was removed. That message can be
   * wrong when another member runs at one of this cluster's addresses, so etcd may be started again
   * after a while. This is safe: a member that really was removed exits again, and has no vote.
   */
  private static boolean wasJustRemoved(EtcdProcessState etcd, long nowNanos) {
    return etcd.lastExit().filter(e -> e.reason() == EtcdExit.Reason.REMOVED).isPresent()
        && nowNanos - etcd.sinceNanos() < REMOVAL_COUNTS_NANOS;
  }

  private static Decision byMajority(RuleContext context, DataMembers dataMembers) {
    String cluster = HexId.format(context.data().clusterId());
    if (!dataMembers.listed()) {
      return new DecisionBuilder(context, Situation.REMOVED)
          .wait(
              "a more recent copy of cluster " + cluster + " does not list this member",
              WaitingState.QUORUM.of(
                  "a quorum to confirm the removal; until then the data stays where it is"));
    }
    if (dataMembers.voters() == 1 && dataMembers.majorityHere()) {
      return DivergedClusters.beforeSoleVoter(context)
          .or(() -> Successors.await(context, Situation.SINGLE_RESTARTS))
          .orElseGet(() -> single(context, cluster));
    }
    Optional<Decision> moved = whileMoved(context).or(() -> Recovery.awaitCandidate(context));
    if (moved.isPresent()) {
      return moved.get();
    }
    if (dataMembers.majorityHere() && !Recovery.isDueForGoneMachines(context)) {
      return AddressChange.unlessCopied(context, context.data().members())
          .or(() -> Successors.await(context, Situation.POWER_CYCLE))
          .orElseGet(() -> majority(context, dataMembers));
    }
    return Recovery.decide(context).orElseGet(() -> minority(context, dataMembers));
  }

  private static Decision majority(RuleContext context, DataMembers dataMembers) {
    return new DecisionBuilder(context, Situation.POWER_CYCLE)
        .step(NodeStatus.STARTING, presence(context, dataMembers), new Step.StartExisting());
  }

  /**
   * Delays etcd's start while members are not at the addresses that the local data lists for them.
   */
  private static Optional<Decision> whileMoved(RuleContext context) {
    Optional<Decision> comparing = Recovery.awaitReading(context);
    if (comparing.isPresent()) {
      return comparing;
    }
    QuorumLossDetector loss = QuorumLossDetector.of(context);
    if (loss.separated()) {
      return Recovery.decide(context)
          .or(() ->
              Optional.of(
                  new DecisionBuilder(context, Situation.ADDRESS_CHANGED)
                      .wait(NodeStatus.WAITING, loss.describe(), loss.awaited())));
    }
    List<Awaited> unknown = AddressChange.unknownEtcds(context);
    if (!unknown.isEmpty()) {
      return Optional.of(
          new DecisionBuilder(context, Situation.ADDRESS_CHANGED)
              .wait(
                  NodeStatus.WAITING,
                  "no member is at the address that this node's data lists for it",
                  unknown));
    }
    return AddressChange.occupant(context, context.data().members())
        .filter(occupant -> !isListedHere(context))
        .map(occupant ->
            Recovery.decide(context)
                .orElseGet(() -> AddressChange.awaitOccupant(context, occupant)));
  }

  /**
   * Whether the data lists this node's member at this node's address. A second member at that
   * address can then only come from a change that etcd has refused.
   */
  private static boolean isListedHere(RuleContext context) {
    return context.data().members().stream()
        .anyMatch(m -> m.id() == context.data().memberId() && m.isAt(context.self().peerUrl()));
  }

  /**
   * Starts the only member. If etcd was killed right after a recovery from quorum loss, it has
   * removed the other members, but may not know that the removal is committed. It would wait for
   * their votes, so in that case the recovery is repeated.
   */
  private static Decision single(RuleContext context, String cluster) {
    DataDescriptor data = context.data();
    if (context.recoveries().stream().anyMatch(r -> r.term() == data.lastTerm())) {
      RecoveryBallot again =
          new RecoveryBallot(
              1,
              context.self().instance() + "-1",
              context.self().name(),
              context.self().peerUrl(),
              data.clusterId(),
              data.lastTerm(),
              data.index(),
              "");
      return new DecisionBuilder(context, Situation.MAJORITY_LOST)
          .step(
              NodeStatus.STARTING,
              "the recovery of cluster " + cluster + " was interrupted",
              new Step.Recover(again));
    }
    return new DecisionBuilder(context, Situation.SINGLE_RESTARTS)
        .step(
            NodeStatus.STARTING,
            "intact data of the single-member cluster " + cluster,
            new Step.StartExisting());
  }

  private static Decision minority(RuleContext context, DataMembers dataMembers) {
    if (context.lockout().isPresent()) {
      return new DecisionBuilder(context, Situation.WAITS_FOR_NODES)
          .wait(
              "etcd denies this node access to the cluster, so e2d changes nothing",
              WaitingState.LOCKED_OUT.of(context.lockout().get()));
    }
    boolean overdue = context.withoutQuorumNanos() > context.spec().healthTimeout().toNanos();
    Awaited members =
        dataMembers.missing().isEmpty()
            ? WaitingState.QUORUM.of("the other members of the cluster")
            : WaitingState.QUORUM
                .of(
                    "members that are unreachable or have no data: "
                        + String.join(", ", dataMembers.missing()))
                .or(overdue ? "; " + NoQuorumRules.remedy(context) : "");
    return DecisionBuilder.alsoWaiting(
        new DecisionBuilder(context, Situation.WAITS_FOR_NODES)
            .wait("only " + presence(context, dataMembers), members),
        context.goneMachines().doubts());
  }

  private static String presence(RuleContext context, DataMembers dataMembers) {
    String cluster = " of cluster " + HexId.format(context.data().clusterId());
    return dataMembers.holders()
        + " of "
        + HumanText.count(
            dataMembers.voters(), "member" + cluster + " is", "members" + cluster + " are")
        + " present with their data";
  }
}
