package sh.crit.e2d.brain.internal;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.internal.bootstrap.Bootstrap;
import sh.crit.e2d.brain.internal.bootstrap.BootstrapFromBackup;
import sh.crit.e2d.brain.internal.context.ConfigurationConflicts;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.FailureDetector;
import sh.crit.e2d.brain.internal.context.MemberElsewhere;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.brain.internal.context.Tenures;
import sh.crit.e2d.brain.internal.healing.Healing;
import sh.crit.e2d.brain.internal.healing.UselessMember;
import sh.crit.e2d.brain.internal.recovery.AddressChange;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;

/** Rules for a node without data while a cluster has a quorum (situations 5, 9, 19). */
final class Joining {
  private Joining() {}

  static Decision decide(RuleContext context, ClusterReading cluster) {
    Optional<Decision> previous = removePreviousSelf(context, cluster);
    if (previous.isPresent()) {
      return previous.get();
    }
    List<String> refusals = refusals(context, cluster);
    if (!refusals.isEmpty()) {
      return new DecisionBuilder(context, Situation.CONTRADICTION)
          .refuse("this node's configuration conflicts with the running cluster", refusals);
    }
    if (!context.readingIsAfterLastStep()) {
      return new DecisionBuilder(context, Situation.JOINS)
          .wait(
              NodeStatus.JOINING,
              "joining cluster " + HexId.format(cluster.clusterId()),
              List.of(WaitingState.MOMENT.of("an up-to-date member list")));
    }
    Optional<Member> listed =
        cluster.members().stream().filter(m -> m.isAt(context.self().peerUrl())).findFirst();
    return listed.isPresent()
        ? asMember(context, cluster, listed.get())
        : Tenures.awaitListing(context)
            .or(() -> Replacement.removeGone(context, cluster, NodeStatus.JOINING))
            .orElseGet(() -> asNewMember(context, cluster));
  }

  /**
   * Removes this node's previous member after the node has lost its data and changed its address. A
   * member with this node's name at another address is taken to be that member if it does not come
   * back.
   */
  static Optional<Decision> removePreviousSelf(RuleContext context, ClusterReading cluster) {
    if (!context.readingIsAfterLastStep()) {
      return Optional.empty();
    }
    return cluster.members().stream()
        .filter(m -> m.name().equals(context.self().name()) && !m.isAt(context.self().peerUrl()))
        .filter(m -> AddressChange.isGone(context, cluster, m))
        .findFirst()
        .map(m ->
            new DecisionBuilder(context, Situation.ADDRESS_CHANGED)
                .step(
                    NodeStatus.JOINING,
                    "the data of this node's previous member is gone, and its address has changed",
                    new Step.RemoveStale(cluster, m)));
  }

  /**
   * Returns the reasons not to join. Conflicts with unrelated nodes outside the cluster are
   * ignored.
   */
  static List<String> refusals(RuleContext context, ClusterReading cluster) {
    List<String> fromMembers =
        context.present().stream()
            .filter(p -> lists(cluster, p) || p.peerUrl().equals(context.self().peerUrl()))
            .flatMap(
                p -> ConfigurationConflicts.between(context, p).or(p::versionConflict).stream())
            .toList();
    if (!fromMembers.isEmpty()) {
      return fromMembers;
    }
    return cluster.members().stream()
        .filter(m -> m.name().equals(context.self().name()))
        .filter(m -> !m.isAt(context.self().peerUrl()) && m.id() != context.data().memberId())
        .map(m ->
            "member "
                + HexId.format(m.id())
                + " at "
                + String.join(",", m.peerUrls())
                + " has the name '"
                + m.name()
                + "'; give this node another name, or remove that member")
        .toList();
  }

  private static boolean lists(ClusterReading cluster, NodeInfo peer) {
    return cluster.members().stream().anyMatch(m -> m.isAt(peer.peerUrl()));
  }

  private static Decision asMember(RuleContext context, ClusterReading cluster, Member listed) {
    Optional<Ballot> late =
        lateBootstrap(context, listed).filter(b -> !BootstrapFromBackup.isOutOfReach(context, b));
    if (late.isPresent()) {
      return BootstrapFromBackup.carryOut(
          context,
          new DecisionBuilder(
              context, BootstrapFromBackup.situation(context, late.get().restores())),
          "the cluster that this node agreed to bootstrap has started without it",
          late.get());
    }
    if (context.memory().joining().orElse(0) == listed.id() && !listed.started()) {
      return new DecisionBuilder(context, Situation.JOINS)
          .step(
              NodeStatus.JOINING,
              "joining cluster " + HexId.format(cluster.clusterId()) + " as an existing member",
              new Step.Join(cluster, listed.id(), initialCluster(context, cluster)));
    }
    return removePreviousMember(context, cluster, listed);
  }

  /**
   * Returns the agreed ballot (bootstrap proposal) if this node is an initial member whose etcd
   * never ran, and so may still start as that member. If this node cannot get the ballot's backup,
   * the caller lets it join like any other node, because the cluster has all of the backup's
   * content.
   */
  private static Optional<Ballot> lateBootstrap(RuleContext context, Member listed) {
    boolean outlived = context.state().bootstrap().committed() || context.state().removedBy() != 0;
    if (listed.started() || listed.learner() || outlived) {
      return Optional.empty();
    }
    return context.state().bootstrap().current().filter(b -> Bootstrap.agreed(context, b));
  }

  /**
   * Removes the member that is listed at this node's address but whose data is gone, so that this
   * node can join as a new member. Reusing the ID is unsafe, because the member would have
   * forgotten the entries that it acknowledged. The cluster's current quorum does not depend on
   * that member, unless the member runs at another address.
   */
  private static Decision removePreviousMember(
      RuleContext context, ClusterReading cluster, Member listed) {
    if (listed.id() == cluster.leaderId()) {
      return new DecisionBuilder(context, Situation.ADDRESS_TAKEN_OVER)
          .wait(
              "the cluster's leader has this node's peer URL, but no etcd runs here",
              WaitingState.SHARED_ADDRESS.of("another leader, or another address for this node"));
    }
    boolean otherName = !listed.name().isEmpty() && !listed.name().equals(context.self().name());
    DecisionBuilder builder =
        new DecisionBuilder(context, otherName ? Situation.ADDRESS_TAKEN_OVER : Situation.JOINS);
    Optional<Awaited> alive = MemberElsewhere.reasonToWait(context, cluster, listed);
    if (alive.isPresent()) {
      return builder.wait(
          "member "
              + HexId.format(listed.id())
              + " is listed at this node's address, but runs on another node",
          alive.get());
    }
    return builder.step(
        NodeStatus.JOINING,
        otherName
            ? "member "
                + listed.name()
                + " is listed at this node's address, but its data is not here"
            : "the data of this node's previous member is gone",
        new Step.RemoveStale(cluster, listed));
  }

  private static Decision asNewMember(RuleContext context, ClusterReading cluster) {
    DecisionBuilder builder = new DecisionBuilder(context, Situation.JOINS);
    String id = HexId.format(cluster.clusterId());
    if (cluster.members().size() >= Tenures.allowedVoters(context, cluster)) {
      return builder.wait(
          "cluster "
              + id
              + " already has "
              + HumanText.count(context.size(), "member")
              + "; this node is a spare",
          WaitingState.SPARE.of("a member to leave the cluster"));
    }
    Optional<Member> learner = cluster.members().stream().filter(Member::learner).findFirst();
    if (learner.isPresent()) {
      return builder.wait(
          NodeStatus.JOINING,
          "another node is joining cluster " + id,
          List.of(
              WaitingState.OTHER_NODE.of(
                  "learner " + HexId.format(learner.get().id()) + " to be promoted or removed")));
    }
    if (context.checkup().isLeaderDisputed(cluster)) {
      return builder.wait(
          "the members' data differs", WaitingState.SICKNESS.of(Healing.UNDISPUTED_LEADER));
    }
    Optional<String> spare = UselessMember.preferredSpare(context);
    if (spare.isPresent()) {
      return builder.wait(
          "this node was recently unhealthy",
          WaitingState.OTHER_NODE.of("the spare " + spare.get() + " to join"));
    }
    return Replacement.betterSpare(context, cluster)
        .map(better ->
            builder.wait(
                "another zone has fewer voters than this node's",
                WaitingState.MOMENT.of("the spare " + better + " to join")))
        .orElseGet(() -> addLearner(context, cluster));
  }

  private static Decision addLearner(RuleContext context, ClusterReading cluster) {
    DecisionBuilder builder = new DecisionBuilder(context, Situation.JOINS);
    String id = HexId.format(cluster.clusterId());
    Decision adding =
        builder.step(
            NodeStatus.JOINING,
            "cluster "
                + id
                + " has "
                + cluster.members().size()
                + " of "
                + HumanText.count(context.size(), "member"),
            new Step.AddLearner(cluster, context.self().peerUrl()));
    return adding.step().isPresent()
        ? adding
        : DecisionBuilder.alsoWaiting(adding, missingVoters(context, cluster));
  }

  /**
   * Lists the absent voters that block the join. etcd adds no member while a voter is missing, and
   * the leader's node removes no voter if too few would remain.
   */
  private static List<Awaited> missingVoters(RuleContext context, ClusterReading cluster) {
    return cluster.members().stream()
        .filter(m -> !m.learner() && FailureDetector.isAbsent(context, m))
        .map(m -> m.name().isEmpty() ? HexId.format(m.id()) : m.name())
        .map(name -> WaitingState.LOST_MEMBER.of("member " + name + " to come back", name))
        .toList();
  }

  /**
   * Returns the initial cluster for etcd. etcd requires a name for every member, so a member that
   * never started gets a generated one.
   */
  private static List<Ballot.InitialMember> initialCluster(
      RuleContext context, ClusterReading cluster) {
    return cluster.members().stream()
        .flatMap(m ->
            m.peerUrls().stream().map(url -> new Ballot.InitialMember(nameOf(context, m), url)))
        .toList();
  }

  private static String nameOf(RuleContext context, Member member) {
    if (member.isAt(context.self().peerUrl())) {
      return context.self().name();
    }
    return !member.name().isEmpty() ? member.name() : "unstarted-" + HexId.format(member.id());
  }
}
