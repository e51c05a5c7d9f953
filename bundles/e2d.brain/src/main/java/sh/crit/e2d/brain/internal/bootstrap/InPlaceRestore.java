package sh.crit.e2d.brain.internal.bootstrap;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Memory;
import sh.crit.e2d.brain.RestoreProgress;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.internal.context.ConfigurationConflicts;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.InPlaceRestoreRecord;
import sh.crit.e2d.internal.cluster.MemberUrls;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;

/**
 * Restores a backup in place of a running cluster, at the operator's request (situation 21).
 *
 * <p>The initiator, which is the node that received the request, offers the restore to the others.
 * Each other member accepts: it saves the offer, stops its etcd, and waits. When all have done so,
 * the initiator decides to restore. Then all data of the old cluster is moved aside, and the nodes
 * bootstrap a new cluster as if they had lost their data. Before the decision nothing is moved, and
 * the old cluster continues if the offer is withdrawn.
 *
 * <p><b>Either the old cluster runs or the restored one, never both.</b> The decision takes effect
 * when the initiator saves {@link InPlaceRestoreRecord#decided} to disk. All etcds of the old
 * cluster have stopped before that, so the old cluster acknowledges nothing that the decision would
 * discard. The nodes can continue after a crash or a partition of:
 *
 * <ul>
 *   <li>A member that has not accepted: the offer is withdrawn after a minute.
 *   <li>A member that accepted, before the decision: it comes back with its acceptance on disk, or
 *       the offer is withdrawn.
 *   <li>The initiator, before it decided: the others wait with their etcds stopped. It comes back
 *       with its offer, and continues or withdraws it.
 *   <li>The initiator, after it decided: it finds the decision on its disk and moves its data
 *       aside. The others wait, and nothing is acknowledged meanwhile.
 *   <li>A member that saved the decision: it moves its data aside when it is back.
 *   <li>The initiator, if its disk is lost: {@code e2d resume} on the others withdraws their
 *       acceptance, unless a reachable node knows of a decision.
 * </ul>
 *
 * <p>The decision discards all votes for earlier bootstrap proposals (ballots), so the ballot
 * numbers start again. The new ballot's token contains the ID of the request to stay unique.
 */
public final class InPlaceRestore {
  /** The time that the other members have to stop their etcds. */
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

  private InPlaceRestore() {}

  /**
   * Returns the memory, updated with the time since which this node has offered its restore
   * request.
   */
  public static Memory update(RuleContext context) {
    RestoreProgress before = context.memory().restoreProgress();
    boolean offers = own(context).filter(r -> !r.decided() && isMine(context, r)).isPresent();
    OptionalLong since =
        offers
            ? OptionalLong.of(before.offeredNanos().orElse(context.nowNanos()))
            : OptionalLong.empty();
    return since.equals(before.offeredNanos())
        ? context.memory()
        : context.memory().withRestoreProgress(before.withOffered(since));
  }

  /**
   * Returns the next step of an in-place restore. Empty if none is requested, or if it has been
   * carried out.
   */
  public static Optional<Decision> decide(RuleContext context) {
    Optional<InPlaceRestoreRecord> own = own(context);
    if (own.isEmpty()) {
      return acceptOffer(context).or(() -> removedMembersData(context));
    }
    DecisionBuilder builder = new DecisionBuilder(context, Situation.RESTORE_REQUESTED);
    if (own.get().decided()) {
      return decided(context, own.get(), builder);
    }
    return Optional.of(
        isMine(context, own.get())
            ? offer(context, own.get(), builder)
            : accepted(context, own.get(), builder));
  }

  /**
   * Returns the decided restore request that nodes without data follow. A new node learns it from
   * the others.
   */
  static Optional<InPlaceRestoreRecord> decidedOrder(RuleContext context) {
    return Stream.concat(
            own(context).stream(),
            context.clusterPeers().stream().flatMap(p -> p.rewind().stream()))
        .filter(InPlaceRestoreRecord::decided)
        .findFirst();
  }

  /**
   * Whether a node has data of the cluster that a decided restore replaces, but had already been
   * removed from that cluster.
   */
  public static boolean wasRemovedBefore(RuleContext context, NodeInfo node) {
    return decidedOrder(context)
        .filter(r -> holds(node.data(), r) && !r.concerns(node.peerUrl()))
        .isPresent();
  }

  /** Whether a decided in-place restore has replaced the given cluster. */
  static boolean isOver(RuleContext context, long clusterId) {
    return decidedOrder(context).filter(r -> r.clusterId() == clusterId).isPresent()
        || Stream.concat(
                context.state().bootstrap().current().stream(),
                context.clusterPeers().stream().flatMap(p -> p.founding().current().stream()))
            .anyMatch(b -> b.instead() == clusterId);
  }

  /**
   * Adds advice for the operator if the backup of a decided restore cannot be read. The cluster is
   * then down, but has lost nothing.
   */
  public static Decision withRecoveryAdvice(RuleContext context, Decision decision) {
    boolean stuck =
        context.seen().backup().value().isEmpty()
            || context.seen().lastStep().filter(r -> !r.done()).isPresent();
    return decidedOrder(context)
        .filter(r -> stuck && decision.step().isEmpty())
        .map(r ->
            DecisionBuilder.alsoWaiting(decision, List.of(WaitingState.LOST_BACKUP.of(r.backup()))))
        .orElse(decision);
  }

  private static Optional<InPlaceRestoreRecord> own(RuleContext context) {
    return context.state().inPlaceRestore();
  }

  private static boolean isMine(RuleContext context, InPlaceRestoreRecord inPlaceRestore) {
    return inPlaceRestore.isBy(context.self().peerUrl());
  }

  /**
   * Accepts another node's offer. A node needs to accept only if it is a member of the cluster to
   * be replaced, and its etcd is running on that cluster's data.
   */
  private static Optional<Decision> acceptOffer(RuleContext context) {
    return context.clusterPeers().stream()
        .filter(p -> p.rewind().filter(r -> r.isBy(p.peerUrl())).isPresent())
        .map(p -> p.rewind().get())
        .filter(r -> !r.decided() && holds(context.data(), r))
        .filter(r -> r.concerns(context.self().peerUrl()))
        .filter(r -> context.etcd().running() && !ConfigurationConflicts.hasOutdatedPeer(context))
        .findFirst()
        .map(r -> standBy(new DecisionBuilder(context, Situation.RESTORE_REQUESTED), r));
  }

  /**
   * Moves this node's data aside if its member was removed from the old cluster before the request.
   * Once all members have moved their data aside, the old cluster can never run again, and this
   * data would only prevent the bootstrap.
   */
  private static Optional<Decision> removedMembersData(RuleContext context) {
    return decidedOrder(context)
        .filter(r -> holds(context.data(), r) && !context.etcd().running())
        .filter(r -> !r.concerns(context.self().peerUrl()))
        .filter(r ->
            r.members().stream()
                .allMatch(
                    m -> context.clusterPeers().stream().anyMatch(p -> movedDataAside(p, m, r))))
        .map(r ->
            new DecisionBuilder(context, Situation.RESTORE_REQUESTED)
                .step(NodeStatus.RESTORING, reason(r), new Step.MoveAside("made-way", 0)));
  }

  private static boolean holds(DataDescriptor data, InPlaceRestoreRecord inPlaceRestore) {
    return data.isIntact() && data.clusterId() == inPlaceRestore.clusterId();
  }

  private static Decision standBy(DecisionBuilder builder, InPlaceRestoreRecord inPlaceRestore) {
    return builder.step(
        NodeStatus.RESTORING, reason(inPlaceRestore), new Step.StandBy(inPlaceRestore));
  }

  private static String reason(InPlaceRestoreRecord inPlaceRestore) {
    return "the operator requested a restore of backup " + inPlaceRestore.backup();
  }

  private static Decision offer(
      RuleContext context, InPlaceRestoreRecord own, DecisionBuilder builder) {
    long since = context.memory().restoreProgress().offeredNanos().orElse(context.nowNanos());
    if (!holds(context.data(), own)) {
      return builder.step(NodeStatus.RESTORING, "the data has changed", new Step.Withdraw(own));
    }
    List<Awaited> missing = new ArrayList<>();
    for (String member : own.members()) {
      if (!MemberUrls.isSame(member, context.self().peerUrl())
          && !hasAccepted(context, member, own)) {
        missing.add(WaitingState.OTHER_NODE.of("the node at " + member + " to stop its etcd"));
      }
    }
    if (missing.isEmpty()) {
      return builder.step(
          NodeStatus.RESTORING, reason(own), new Step.MoveDataAsideForRestore(own.asDecided()));
    }
    return context.nowNanos() - since > TIMEOUT_NANOS
        ? builder.step(
            NodeStatus.DEGRADED,
            "not all members were ready for the restore of backup " + own.backup(),
            new Step.Withdraw(own))
        : builder.wait(NodeStatus.RESTORING, reason(own), missing);
  }

  private static boolean hasAccepted(RuleContext context, String member, InPlaceRestoreRecord own) {
    return context.clusterPeers().stream()
        .filter(p -> MemberUrls.isSame(p.peerUrl(), member) && !p.etcdRunning())
        .filter(p -> holds(p.data(), own))
        .anyMatch(p -> p.rewind().filter(own::isSame).isPresent());
  }

  private static Decision accepted(
      RuleContext context, InPlaceRestoreRecord own, DecisionBuilder builder) {
    if (isDecided(context, own)) {
      return builder.step(
          NodeStatus.RESTORING, reason(own), new Step.MoveDataAsideForRestore(own.asDecided()));
    }
    if (context.etcd().running()) {
      return standBy(builder, own);
    }
    boolean takenBack =
        context.clusterPeers().stream()
            .filter(p -> own.isBy(p.peerUrl()) && holds(p.data(), own))
            .anyMatch(p -> p.rewind().filter(own::isSame).isEmpty());
    return takenBack
        ? builder.step(
            NodeStatus.STARTING,
            "the cluster is not restoring backup " + own.backup(),
            new Step.Withdraw(own))
        : builder.wait(
            NodeStatus.RESTORING,
            reason(own),
            List.of(WaitingState.RESTORE_UNDECIDED.of(own.initiator())));
  }

  /**
   * Carries out a decided restore: moves the old data aside, then delays the bootstrap until a node
   * without that data runs at each member's address. If the operator has resumed the old cluster on
   * the other nodes instead, this node joins them as a new member.
   */
  private static Optional<Decision> decided(
      RuleContext context, InPlaceRestoreRecord own, DecisionBuilder builder) {
    DataDescriptor data = context.data();
    if (holds(data, own) || data.state() == DataDescriptor.State.CORRUPT) {
      return Optional.of(
          builder.step(NodeStatus.RESTORING, reason(own), new Step.MoveDataAsideForRestore(own)));
    }
    boolean resumed =
        context.cluster().filter(c -> c.clusterId() == own.clusterId()).isPresent()
            && context.clusterPeers().stream()
                .anyMatch(p -> p.rewind().isEmpty() && holds(p.data(), own));
    List<Awaited> missing =
        own.members().stream()
            .filter(m -> !MemberUrls.isSame(m, context.self().peerUrl()))
            .filter(m -> context.clusterPeers().stream().noneMatch(p -> movedDataAside(p, m, own)))
            .filter(m -> context.gone().stream().noneMatch(p -> MemberUrls.isSame(p.peerUrl(), m)))
            .map(m -> WaitingState.OTHER_NODE.of("the node at " + m + " to move its data aside"))
            .toList();
    return !data.isAbsent() || resumed || missing.isEmpty()
        ? Optional.empty()
        : Optional.of(builder.wait(NodeStatus.RESTORING, reason(own), missing));
  }

  private static boolean movedDataAside(NodeInfo peer, String member, InPlaceRestoreRecord own) {
    boolean empty = peer.data().isAbsent();
    boolean again = peer.data().isIntact() && !holds(peer.data(), own);
    return MemberUrls.isSame(peer.peerUrl(), member)
        && (empty || again || promisesInstead(peer, own));
  }

  /**
   * Whether the peer has voted to bootstrap the new cluster, which it does only after it has moved
   * the old data aside.
   */
  private static boolean promisesInstead(NodeInfo peer, InPlaceRestoreRecord own) {
    return peer.founding().current().filter(b -> b.instead() == own.clusterId()).isPresent();
  }

  /** Whether a node has decided on the restore, or has bootstrapped the new cluster. */
  private static boolean isDecided(RuleContext context, InPlaceRestoreRecord own) {
    return context.clusterPeers().stream()
        .anyMatch(p ->
            p.rewind().filter(r -> r.decided() && own.isSame(r)).isPresent()
                || promisesInstead(p, own));
  }
}
