package sh.crit.e2d.brain.internal.bootstrap;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.brain.internal.recovery.NoClusterRules;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.BootstrapNames;
import sh.crit.e2d.internal.cluster.BootstrapRecord;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.RestoreTerms;

/**
 * Makes all nodes agree on one list of initial members before any of them starts etcd (situations 1
 * and 13).
 *
 * <p>Of the nodes that take part, the one with the lowest peer URL proposes a list as a {@link
 * Ballot}. Each initial member votes for the ballot, which is called a promise, and saves the
 * promise to disk before it announces it. A node that has seen the promises of all initial members
 * saves that it is committed, and starts etcd. A committed node makes no other promise until all
 * initial members of its ballot are present without data. A node that is not committed promises
 * another ballot only if that ballot includes a majority of the initial members of every ballot
 * that the node promised before.
 *
 * <p><b>Two lists never both get a quorum.</b> Suppose that all initial members of list L1 have
 * promised, and later all initial members of list L2.
 *
 * <ul>
 *   <li>If the lists share a node, that node made sure that L2 includes a majority of L1. Every
 *       node of this majority promised L2. So none of them had started L1 before, and none starts
 *       L1 afterwards, because only a node's last promise counts. At most a minority of L1 can ever
 *       start.
 *   <li>If they share no node, discovery lists the nodes of one list, but the nodes of the other
 *       cannot reach them. While a discovered node is unreachable, {@link NoClusterRules} allows no
 *       proposal and no promise. {@link LeftOutNodes} covers nodes that take no part.
 * </ul>
 *
 * <p><b>A crash</b> at any moment leaves either the old promises or a cluster with a quorum, with
 * one exception: some initial members wrote data, and a majority crashed between its commitment and
 * etcd's first write. Then all existing data is on a minority, and the nodes recover the cluster
 * from it.
 *
 * <p>The token of the ballot becomes etcd's initial cluster token. So each bootstrap has its own
 * cluster ID, and members of two bootstraps never mix.
 */
public final class Bootstrap {
  private Bootstrap() {}

  public static Decision decide(RuleContext context) {
    List<NodeInfo> peers =
        empty(context).stream().filter(p -> LeftOutNodes.takesPart(context, p)).toList();
    List<Ballot.InitialMember> all = initialMembers(context, peers);
    DecisionBuilder builder = new DecisionBuilder(context, BootstrapFromBackup.situation(context));
    List<Awaited> missing = LeftOutNodes.missing(context, Bootstrap::isEmpty);
    if (!missing.isEmpty()) {
      return new DecisionBuilder(context, Situation.WAITS_FOR_NODES)
          .wait(NodeStatus.WAITING, presence(context, all), missing);
    }
    List<Awaited> twice = claimedTwice(all);
    if (!twice.isEmpty()) {
      return builder.wait(NodeStatus.WAITING, "the nodes conflict with each other", twice);
    }
    if (!mayVote(context) || areOthersStarting(context)) {
      return builder.wait(
          NodeStatus.FOUNDING,
          "this node committed to bootstrapping a cluster that has not come up",
          List.of(WaitingState.SILENT_NODE.of("the other initial members, with or without data")));
    }
    Optional<Ballot> better = betterProposal(context, peers, all);
    if (better.isPresent()) {
      return builder.step(
          NodeStatus.FOUNDING, "a proposal to bootstrap a cluster", new Step.Vote(better.get()));
    }
    return all.get(0).equals(context.self().initialMember())
        ? propose(context, peers, InitialMemberChoice.of(context, all), builder)
        : awaitProposal(context, peers, all, builder);
  }

  /**
   * Whether every initial member's last promise is for this ballot. False if this node's address
   * has changed, because it is then not the initial member that was agreed on.
   */
  public static boolean agreed(RuleContext context, Ballot ballot) {
    return ballot.founders().contains(context.self().initialMember())
        && ballot.founders().stream()
            .filter(f -> !f.name().equals(context.self().name()))
            .allMatch(f ->
                Stream.concat(context.present().stream(), context.unreachable().stream())
                    .filter(p -> p.name().equals(f.name()))
                    .anyMatch(p -> p.founding().current().filter(ballot::isSame).isPresent()));
  }

  /**
   * Whether enough initial members are present to form a quorum with this node. A committed member
   * that has neither data nor a running etcd does not count: it crashed after its commitment and
   * will never start. Starting without a quorum would only leave data that prevents a new
   * bootstrap. An initial member that has stopped taking part does not count either.
   */
  public static boolean majorityCanStart(RuleContext context, Ballot ballot) {
    long able =
        context.present().stream()
            .filter(p -> ballot.founders().stream().anyMatch(f -> f.name().equals(p.name())))
            .filter(p -> p.etcdRunning() || isUsable(p.data()) || mayStart(context, p))
            .count();
    return able + 1 >= ClusterSpec.quorum(ballot.founders().size());
  }

  /**
   * Whether the log has no entry, vote or term, so that the member has acknowledged nothing. etcd
   * would hang on such data forever, because the entries that list the members are missing.
   */
  public static boolean neverTookPart(DataDescriptor data) {
    return data.index() == 0 && data.term() == 0 && data.members().isEmpty();
  }

  private static boolean isUsable(DataDescriptor data) {
    return data.isIntact() && !neverTookPart(data);
  }

  private static boolean mayStart(RuleContext context, NodeInfo initialMember) {
    return !initialMember.founding().committed() && LeftOutNodes.takesPart(context, initialMember);
  }

  private static List<NodeInfo> empty(RuleContext context) {
    return context.clusterPeers().stream().filter(Bootstrap::isEmpty).toList();
  }

  private static boolean isEmpty(NodeInfo peer) {
    return peer.data().isAbsent() && !peer.etcdRunning();
  }

  private static String presence(RuleContext context, List<Ballot.InitialMember> all) {
    boolean leftOutNodes = empty(context).size() + 1 > all.size();
    return all.size()
        + " of "
        + HumanText.count(context.size(), "node is", "nodes are")
        + " present"
        + (leftOutNodes ? " and participating" : "");
  }

  private static List<Ballot.InitialMember> initialMembers(
      RuleContext context, List<NodeInfo> peers) {
    List<Ballot.InitialMember> all = new ArrayList<>();
    all.add(context.self().initialMember());
    peers.forEach(p -> all.add(new Ballot.InitialMember(p.name(), p.peerUrl())));
    all.sort(LeftOutNodes.ORDER);
    return all;
  }

  /**
   * Reports each name or peer URL that two nodes share, because the cluster would lack a member.
   */
  private static List<Awaited> claimedTwice(List<Ballot.InitialMember> all) {
    Set<String> seen = new TreeSet<>();
    List<Awaited> twice = new ArrayList<>();
    for (Ballot.InitialMember initialMember : all) {
      if (!seen.add(initialMember.name())) {
        twice.add(
            WaitingState.SHARED_ADDRESS.of(
                "another name for one of the nodes named " + initialMember.name()));
      }
      if (!seen.add(initialMember.peerUrl())) {
        twice.add(
            WaitingState.SHARED_ADDRESS.of(
                "another peer URL for one of the nodes at " + initialMember.peerUrl()));
      }
    }
    return twice;
  }

  /**
   * Whether this node may make a new promise. Other nodes may have seen a committed node starting,
   * so it may promise again only when all initial members of its ballot are present and none has
   * data.
   */
  private static boolean mayVote(RuleContext context) {
    BootstrapRecord own = context.state().bootstrap();
    if (!own.committed()) {
      return true;
    }
    return own.current()
        .filter(b ->
            b.founders().stream()
                .allMatch(f ->
                    f.name().equals(context.self().name())
                        || isGone(context, f)
                        || empty(context).stream().anyMatch(p -> p.name().equals(f.name()))))
        .isPresent();
  }

  /**
   * Whether this node crashed after committing to a ballot that a majority can still start. This
   * node must then wait: a new ballot could reach some of those nodes before they start, and
   * neither ballot would have a majority. The wait is limited, because those nodes may have
   * abandoned the ballot's restore.
   */
  private static boolean areOthersStarting(RuleContext context) {
    BootstrapRecord own = context.state().bootstrap();
    Optional<Ballot> ballot = own.current().filter(b -> own.committed() && agreed(context, b));
    if (ballot.isEmpty()
        || context.withoutQuorumNanos() > context.spec().healthTimeout().toNanos()) {
      return false;
    }
    long starting =
        empty(context).stream()
            .filter(p -> ballot.get().includes(p.peerUrl()) && mayStart(context, p))
            .count();
    return starting >= ClusterSpec.quorum(ballot.get().founders().size());
  }

  /**
   * Returns the best acceptable ballot that a present peer proposes, among those with a higher
   * number than the ballot that this node last promised.
   */
  private static Optional<Ballot> betterProposal(
      RuleContext context, List<NodeInfo> peers, List<Ballot.InitialMember> all) {
    long own = context.state().bootstrap().current().map(Ballot::number).orElse(0L);
    return peers.stream()
        .filter(p -> p.founding().current().filter(b -> proposedBy(b, p)).isPresent())
        // Skip a committed proposer: all initial members promised its ballot before this node lost
        // its state, so that cluster may have existed.
        .filter(p -> !p.founding().committed())
        .map(p -> p.founding().current().orElseThrow())
        .filter(b -> b.number() > own)
        .filter(b -> b.founders().size() == context.size())
        .filter(b -> claimedTwice(b.founders()).isEmpty())
        .filter(b -> b.founders().contains(context.self().initialMember()))
        .filter(b -> all.containsAll(b.founders()))
        .filter(b -> BackupChoice.isAcceptable(context, b))
        .filter(b -> keepsPromises(context, b))
        .max(Comparator.comparingLong(Ballot::number).thenComparing(Ballot::token));
  }

  private static boolean proposedBy(Ballot ballot, NodeInfo peer) {
    return ballot.founders().get(0).name().equals(peer.name());
  }

  private static boolean keepsPromises(RuleContext context, Ballot next) {
    return context.state().bootstrap().votes().stream()
        .allMatch(v ->
            v.overlap(next) + v.founders().stream().filter(f -> isGone(context, f)).count()
                >= ClusterSpec.quorum(v.founders().size()));
  }

  /**
   * Whether an initial member is known never to return. Such a member will not start the ballot,
   * just like one that has promised another ballot.
   */
  private static boolean isGone(RuleContext context, Ballot.InitialMember initialMember) {
    return context.gone().stream().anyMatch(p -> p.name().equals(initialMember.name()))
        && context.present().stream().noneMatch(p -> p.name().equals(initialMember.name()));
  }

  private static Decision propose(
      RuleContext context,
      List<NodeInfo> peers,
      List<Ballot.InitialMember> list,
      DecisionBuilder builder) {
    Optional<Ballot> own = context.state().bootstrap().current();
    long highest =
        peers.stream()
            .flatMap(p -> p.founding().current().stream())
            .mapToLong(Ballot::number)
            .max()
            .orElse(0);
    boolean standing =
        !context.state().bootstrap().committed()
            && own.filter(b -> b.founders().equals(list))
                .filter(b -> b.backup().equals(BackupChoice.wanted(context)))
                .isPresent()
            && peers.stream()
                .flatMap(p -> p.founding().current().stream())
                .allMatch(b -> b.isSame(own.get()) || b.number() < own.get().number());
    if (standing) {
      return awaitVotes(context, peers, own.get(), builder);
    }
    return BackupChoice.waitForAnnouncements(context, list)
        .orElseGet(() ->
            proposeAgain(
                context, Math.max(highest, own.map(Ballot::number).orElse(0L)) + 1, list, builder));
  }

  private static Decision proposeAgain(
      RuleContext context, long number, List<Ballot.InitialMember> list, DecisionBuilder builder) {
    String backup = BackupChoice.wanted(context);
    Ballot next =
        new Ballot(
            number,
            token(context, number) + afterLoss(context, backup),
            list,
            backup,
            BackupChoice.replacedClusterId(context),
            backup.isEmpty() ? 0 : context.seen().wallMillis(),
            RestoreTerms.NONE);
    if (!keepsPromises(context, next)) {
      return builder.wait(
          NodeStatus.FOUNDING,
          "this node promised to bootstrap a cluster with other nodes, which may still start it",
          context.state().bootstrap().current().stream()
              .flatMap(b -> b.founders().stream())
              .filter(f -> !list.contains(f))
              .map(f -> WaitingState.SILENT_NODE.of("node " + f.name() + " at " + f.peerUrl()))
              .toList());
    }
    return builder.step(
        NodeStatus.FOUNDING,
        list.size() == 1 ? "the only node is present" : "all " + list.size() + " nodes are present",
        new Step.Vote(next));
  }

  /**
   * Builds the ballot's token. An in-place restore discards all promises, so the ballot numbers
   * start again. The ID of the restore request keeps the tokens unique.
   */
  private static String token(RuleContext context, long number) {
    String order = InPlaceRestore.decidedOrder(context).map(r -> "-" + r.mark()).orElse("");
    return BootstrapNames.PREFIX + "-" + context.self().instance() + "-" + number + order;
  }

  /**
   * Returns a suffix that keeps the token unique when a node abandons a lost cluster to restore a
   * backup, because the ballot numbers start again in that case too.
   */
  private static String afterLoss(RuleContext context, String backup) {
    boolean hadCluster =
        context.memory().hadData() || context.memory().restoreProgress().proven().isPresent();
    return hadCluster && !backup.isEmpty() ? "-" + Integer.toHexString(backup.hashCode()) : "";
  }

  private static Decision awaitVotes(
      RuleContext context, List<NodeInfo> peers, Ballot own, DecisionBuilder builder) {
    List<Awaited> without =
        Stream.concat(
                peers.stream()
                    .filter(p -> own.includes(p.peerUrl()))
                    .filter(p -> p.founding().current().filter(own::isSame).isEmpty())
                    .map(p -> WaitingState.OTHER_NODE.of("the promise of " + p.name())),
                BackupChoice.contradictions(context, peers).stream())
            .toList();
    return builder.wait(
        NodeStatus.FOUNDING,
        "this node proposed to bootstrap cluster " + own.name(),
        without.isEmpty()
            ? List.of(WaitingState.OTHER_NODE.of("a majority of the initial members"))
            : without);
  }

  private static Decision awaitProposal(
      RuleContext context,
      List<NodeInfo> peers,
      List<Ballot.InitialMember> all,
      DecisionBuilder builder) {
    Optional<Ballot> own = context.state().bootstrap().current();
    List<Awaited> waits = new ArrayList<>();
    waits.add(
        WaitingState.OTHER_NODE.of(
            own.isPresent()
                ? "the promises of all initial members"
                : "the proposal of " + all.get(0).name()));
    if (own.isEmpty()) {
      KnownBackups.unannounced(context).forEach(untold -> waits.add(untold.line()));
    }
    waits.addAll(BackupChoice.contradictions(context, peers));
    own.filter(b -> BootstrapFromBackup.isGivenUp(context, b))
        .map(b ->
            WaitingState.OTHER_NODE.of(
                all.get(0).name() + " to propose a backup other than " + b.backup()))
        .ifPresent(waits::add);
    return builder.wait(
        NodeStatus.FOUNDING,
        own.map(b -> "this node promised to bootstrap cluster " + b.name())
            .orElse("all nodes are present"),
        waits);
  }
}
