package sh.crit.e2d.brain.internal.bootstrap;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Memory;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.BackupState.Kind;
import sh.crit.e2d.internal.cluster.BackupState.Offer;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.InPlaceRestoreRecord;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;

/**
 * Chooses the backup that a new cluster starts with, if any: the best one that any reachable node
 * can read. Nodes that cannot read it receive it from a node that can. The node that proposes the
 * bootstrap chooses the backup, and the others refuse its ballot (proposal) if they know a better
 * one.
 */
public final class BackupChoice {
  static final String OR_EMPTY = " (to create an empty cluster anyway: e2d bootstrap --new)";

  private BackupChoice() {}

  /**
   * Returns the memory, updated with how long this node has waited for others to announce which
   * backups they can read.
   */
  public static Memory update(RuleContext context) {
    boolean matters = context.data().isAbsent() && context.cluster().isEmpty();
    List<String> nodes =
        matters
            ? KnownBackups.unannounced(context).stream()
                .map(KnownBackups.UnannouncedNode::node)
                .toList()
            : List.of();
    Map<String, Long> before = context.memory().restoreProgress().untoldSince();
    Map<String, Long> now = new TreeMap<>();
    nodes.forEach(n -> now.put(n, before.getOrDefault(n, context.nowNanos())));
    return context.memory().withRestoreProgress(context.memory().restoreProgress().withUntold(now));
  }

  /**
   * Returns the state of this node's backup store, or HOLDS if any node knows of a backup and the
   * operator has not requested an empty cluster.
   */
  public static Kind kind(RuleContext context) {
    Kind own = context.seen().backup().value().map(BackupState::kind).orElse(Kind.NOT_CONFIGURED);
    return own != Kind.DISREGARDED && KnownBackups.best(context).isPresent() ? Kind.HOLDS : own;
  }

  /** The backup that this node would propose; empty for none. */
  static String wanted(RuleContext context) {
    if (kind(context) == Kind.DISREGARDED) {
      return "";
    }
    return ordered(context)
        .map(InPlaceRestoreRecord::backup)
        .or(() -> KnownBackups.best(context).map(Offer::id))
        .orElse("");
  }

  /** Returns the cluster that the backup replaces at the operator's request; 0 for none. */
  static long replacedClusterId(RuleContext context) {
    return ordered(context).map(InPlaceRestoreRecord::clusterId).orElse(0L);
  }

  private static Optional<InPlaceRestoreRecord> ordered(RuleContext context) {
    return kind(context) == Kind.DISREGARDED
        ? Optional.empty()
        : InPlaceRestore.decidedOrder(context);
  }

  /** Whether this node accepts the ballot's choice of backup, given the backups that it knows. */
  static boolean isAcceptable(RuleContext context, Ballot ballot) {
    Optional<InPlaceRestoreRecord> ordered = ordered(context);
    if (ordered.isPresent()) {
      return ballot.backup().equals(ordered.get().backup());
    }
    if (!ballot.restores() || kind(context) != Kind.HOLDS) {
      return ballot.restores() == (kind(context) == Kind.HOLDS);
    }
    return !DoubtedStates.isPassedOver(context, ballot.backup()) && isAsGoodAsOwn(context, ballot);
  }

  /** Whether the backups that this node can read are no better than the proposed one. */
  private static boolean isAsGoodAsOwn(RuleContext context, Ballot ballot) {
    Optional<Offer> own = KnownBackups.ownBest(context);
    return KnownBackups.all(context).stream()
        .filter(o -> o.id().equals(ballot.backup()))
        .anyMatch(proposed ->
            own.filter(o -> o.isBetterThan(proposed)).isEmpty()
                || KnownBackups.best(context).filter(proposed::equals).isPresent());
  }

  /**
   * Delays the bootstrap while the content of the backup store is unknown, or while the newest
   * backup cannot be restored without the operator's confirmation. Empty otherwise.
   */
  public static Optional<Decision> waitForStore(RuleContext context) {
    Optional<Awaited> choice = RejectedChanges.awaited(context);
    if (choice.isPresent() && kind(context) != Kind.DISREGARDED && ordered(context).isEmpty()) {
      return Optional.of(
          new DecisionBuilder(context, BootstrapFromBackup.situation(context, true))
              .wait(
                  "the newest incremental backups cannot be restored, and e2d"
                      + " does not discard writes without your confirmation",
                  choice.get()));
    }
    Optional<Awaited> doubts = DoubtedStates.awaited(context);
    if (doubts.isPresent() && kind(context) != Kind.DISREGARDED && ordered(context).isEmpty()) {
      return Optional.of(
          new DecisionBuilder(context, BootstrapFromBackup.situation(context, true))
              .wait("the newest state is not restored without your confirmation", doubts.get()));
    }
    return context.seen().backup().value().isPresent() || KnownBackups.best(context).isPresent()
        ? Optional.empty()
        : Optional.of(
            new DecisionBuilder(context, Situation.NO_USABLE_BACKUP)
                .wait(
                    "backups are configured, so this node does not"
                        + " bootstrap an empty cluster automatically",
                    WaitingState.STORE
                        .of("the backup store: " + context.seen().backup().problem())
                        .with(
                            isEarly(context) || InPlaceRestore.decidedOrder(context).isPresent()
                                ? ""
                                : OR_EMPTY)));
  }

  /**
   * Whether this node has only just started or lost sight of a quorum, or is still reading the
   * store. It is then too early to advise the operator to bootstrap an empty cluster.
   */
  private static boolean isEarly(RuleContext context) {
    return context.seen().backup().isPending()
        || context.withoutQuorumNanos() < context.spec().healthTimeout().toNanos();
  }

  /**
   * Delays the proposal while another node may know a better backup. This node waits for each node
   * for up to healthCheckTimeout, and longer while that node reports progress in reading its store.
   * No empty cluster is bootstrapped until every initial member, and every node that had a backup
   * before, has announced its backups. Any other node delays the bootstrap only for that limited
   * time.
   */
  static Optional<Decision> waitForAnnouncements(
      RuleContext context, List<Ballot.InitialMember> initialMembers) {
    boolean found = KnownBackups.best(context).isPresent();
    List<KnownBackups.UnannouncedNode> untold =
        KnownBackups.unannounced(context).stream()
            .filter(u ->
                isNew(context, u)
                    || (!found && (u.holds() || initialMembers.contains(u.initialMember()))))
            .toList();
    if (untold.isEmpty() || kind(context) == Kind.DISREGARDED || ordered(context).isPresent()) {
      return Optional.empty();
    }
    boolean reading = untold.stream().anyMatch(KnownBackups.UnannouncedNode::reading);
    String then =
        (reading ? ", as long as that makes progress" : ", for up to healthCheckTimeout")
            + "; then backup "
            + wanted(context)
            + " is used";
    return Optional.of(
        found
            ? new DecisionBuilder(context, BootstrapFromBackup.situation(context))
                .wait(
                    NodeStatus.WAITING,
                    "all nodes are looking for the newest backup",
                    lines(untold, then))
            : new DecisionBuilder(context, Situation.NO_USABLE_BACKUP)
                .wait(
                    NodeStatus.WAITING,
                    "there may be a backup, so e2d does not bootstrap an empty cluster",
                    lines(
                        untold, untold.stream().allMatch(u -> isNew(context, u)) ? "" : OR_EMPTY)));
  }

  private static boolean isNew(RuleContext context, KnownBackups.UnannouncedNode untold) {
    long now = context.nowNanos();
    long since = context.memory().restoreProgress().untoldSince().getOrDefault(untold.node(), now);
    return untold.reading() || now - since <= context.spec().healthTimeout().toNanos();
  }

  private static List<Awaited> lines(List<KnownBackups.UnannouncedNode> untold, String last) {
    List<Awaited> lines =
        new ArrayList<>(untold.stream().map(KnownBackups.UnannouncedNode::line).toList());
    lines.set(lines.size() - 1, lines.get(lines.size() - 1).with(last));
    return lines;
  }

  /**
   * Describes each peer whose proposal, for a backup or an empty cluster, this node does not
   * accept.
   */
  static List<Awaited> contradictions(RuleContext context, List<NodeInfo> peers) {
    return peers.stream()
        .filter(p -> !p.founding().committed())
        .flatMap(
            p -> proposal(p).filter(b -> !isAcceptable(context, b)).map(b -> line(context, p, b)))
        .toList();
  }

  private static Stream<Ballot> proposal(NodeInfo peer) {
    return peer.founding().current().stream()
        .filter(b -> b.founders().get(0).name().equals(peer.name()));
  }

  private static Awaited line(RuleContext context, NodeInfo peer, Ballot ballot) {
    if (peer.backup().isEmpty()) {
      return WaitingState.CONFIGURATION.of(
          peer.name()
              + " and this node to see the same backup store: it proposes to bootstrap a cluster "
              + (ballot.restores() ? "from a" : "without a")
              + " backup; snapshot.file must be the same on all nodes");
    }
    String what = ballot.restores() ? "backup " + ballot.backup() : "an empty cluster";
    String instead =
        wanted(context).isEmpty()
            ? "an empty cluster, as requested on this node (e2d bootstrap --new on each node)"
            : "backup "
                + wanted(context)
                + (ballot.restores()
                    ? ""
                    : " (or, for an empty cluster, e2d bootstrap --new here)");
    return WaitingState.OTHER_NODE.of(
        peer.name() + ", which proposes " + what + ", to propose " + instead);
  }
}
