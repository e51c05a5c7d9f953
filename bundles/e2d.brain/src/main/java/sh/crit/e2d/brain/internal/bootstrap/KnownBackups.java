package sh.crit.e2d.brain.internal.bootstrap;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import sh.crit.e2d.brain.internal.context.ConfigurationConflicts;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.BackupState.Offer;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.NodeInfo;

/**
 * The backups that can be restored: those that this node can read, and those that its peers
 * announce. Peers whose etcd runs announce none.
 */
public final class KnownBackups {
  /**
   * A node that has not yet announced which backups it can read.
   *
   * @param node the node's instance ID, which changes when it restarts, so that the wait begins
   *     again
   * @param initialMember the node's name and peer URL
   * @param holds whether it has announced a backup before
   * @param reading whether it is reading its store, and has not failed so far
   * @param line the status message that describes the wait for that node
   */
  record UnannouncedNode(
      String node,
      Ballot.InitialMember initialMember,
      boolean holds,
      boolean reading,
      Awaited line) {}

  private KnownBackups() {}

  /** The backups that this node can read, or has verified. */
  private static Stream<Offer> own(RuleContext context) {
    return Stream.concat(
        context.seen().backup().value().flatMap(BackupState::newest).stream(),
        context.memory().restoreProgress().proven().stream());
  }

  /** The best known backup of each node. */
  static List<Offer> all(RuleContext context) {
    return Stream.concat(
            own(context), context.clusterPeers().stream().flatMap(p -> announcedBackup(p).stream()))
        .toList();
  }

  /**
   * Returns the known backups that no node has rejected. Nodes announce the backups that they
   * reject, because a node that has not tried to restore a damaged backup keeps offering it. Once
   * the operator has chosen a backup, only that one is returned.
   */
  public static Stream<Offer> usable(RuleContext context) {
    List<Offer> chosen = DoubtedStates.chosen(context);
    return chosen.isEmpty()
        ? all(context).stream().filter(o -> !isRejected(context, o))
        : chosen.stream();
  }

  static boolean isRejected(RuleContext context, Offer offer) {
    return rejected(context).anyMatch(offer.id()::equals);
  }

  /** The IDs of the backups that this node or a reachable peer has rejected. */
  static Stream<String> rejected(RuleContext context) {
    return Stream.concat(
        context.memory().restoreProgress().rejected().stream(),
        context.clusterPeers().stream()
            .flatMap(p -> p.backup().stream())
            .flatMap(b -> b.rejected().stream()));
  }

  private static Optional<Offer> announcedBackup(NodeInfo peer) {
    return peer.backup().flatMap(BackupState::newest);
  }

  /** Returns the best of the offers. All nodes that know the same backups make the same choice. */
  public static Optional<Offer> best(Stream<Offer> offers) {
    return offers
        .sorted(Comparator.comparing(Offer::id))
        .reduce((one, other) -> other.isBetterThan(one) ? other : one);
  }

  /**
   * Returns the best known backup. If all are rejected, returns the best rejected one, so that no
   * empty cluster is bootstrapped instead.
   */
  public static Optional<Offer> best(RuleContext context) {
    return best(usable(context)).or(() -> best(all(context).stream()));
  }

  /** Returns the best backup that this node can read without the help of a peer. */
  static Optional<Offer> ownBest(RuleContext context) {
    return best(own(context).filter(o -> !isRejected(context, o)));
  }

  /** Whether every reachable node has announced its backups, and none of them can read this one. */
  static boolean isUnavailable(RuleContext context, String backup) {
    boolean allTell =
        context.seen().backup().value().isPresent()
            && context.clusterPeers().stream()
                .allMatch(p -> p.backup().filter(b -> !b.isUnknown()).isPresent());
    return allTell && all(context).stream().noneMatch(o -> o.id().equals(backup));
  }

  /** The names of the initial members that cannot read the given backup from their own store. */
  static List<String> withoutAccess(
      RuleContext context, String backup, List<Ballot.InitialMember> initialMembers) {
    Map<String, BackupState> reported = new TreeMap<>();
    reported.put(
        context.self().name(), context.seen().backup().value().orElse(BackupState.UNKNOWN));
    context.clusterPeers().forEach(p -> p.backup().ifPresent(b -> reported.put(p.name(), b)));
    List<String> stores =
        reported.values().stream()
            .filter(b -> holds(b, backup))
            .map(BackupState::store)
            .filter(s -> !s.isEmpty())
            .toList();
    return initialMembers.stream()
        .map(Ballot.InitialMember::name)
        .filter(reported::containsKey)
        .filter(n -> !holds(reported.get(n), backup) && !stores.contains(reported.get(n).store()))
        .toList();
  }

  private static boolean holds(BackupState state, String backup) {
    // A node that waits for the operator's choice announces only one restore point of its backup,
    // but can read all of them.
    return state
        .newest()
        .map(Offer::id)
        .filter(id ->
            id.equals(backup) || (state.awaitsChoice() && DoubtedStates.isOfSameBackup(id, backup)))
        .isPresent();
  }

  /**
   * Returns the nodes that may have a better backup than the best known one: those that have not
   * announced their backups yet, and unreachable ones that announced a better backup before.
   */
  static List<UnannouncedNode> unannounced(RuleContext context) {
    List<UnannouncedNode> untold = new ArrayList<>();
    boolean explained = !context.seen().backup().isPending() && RejectedChanges.areLeftOut(context);
    if (context.seen().backup().value().isEmpty() && !explained) {
      Awaited line =
          WaitingState.STORE.of(
              "the backup store of this node: " + context.seen().backup().problem());
      untold.add(
          new UnannouncedNode(
              context.self().instance(),
              context.self().initialMember(),
              false,
              context.seen().backup().isPending(),
              line));
    }
    withUnreadStore(context)
        .map(p -> unannounced(p, false, WaitingState.OTHER_NODE.of(p.name() + announcement(p))))
        .forEach(untold::add);
    Optional<Offer> best = best(context);
    context.unreachable().stream()
        .filter(p -> ConfigurationConflicts.between(context, p).isEmpty())
        .filter(p ->
            announcedBackup(p)
                .filter(b -> !isRejected(context, b))
                .filter(b -> best.filter(o -> !b.isBetterThan(o)).isEmpty())
                .isPresent())
        .map(p -> unannounced(p, true, unreachable(p)))
        .forEach(untold::add);
    return untold;
  }

  private static Awaited unreachable(NodeInfo node) {
    String backup = announcedBackup(node).orElseThrow().id();
    return WaitingState.SILENT_NODE.of(
        node.name()
            + " at "
            + node.gossip()
            + ", unreachable now, which can read backup "
            + backup);
  }

  private static UnannouncedNode unannounced(NodeInfo node, boolean holds, Awaited line) {
    return new UnannouncedNode(
        node.instance(),
        new Ballot.InitialMember(node.name(), node.peerUrl()),
        holds,
        !holds && isReading(node),
        line);
  }

  private static boolean isReading(NodeInfo node) {
    return node.backup().filter(b -> b.kind() == BackupState.Kind.READING).isPresent();
  }

  /** Describes what a node still has to do, as text to append to its name. */
  public static String announcement(NodeInfo node) {
    return isReading(node)
        ? BackupState.TO_FINISH_READING
        : " to announce which backups it can read";
  }

  /**
   * Returns the reachable peers that have not read their backup store yet. A peer is omitted if
   * another node has read the same store.
   */
  public static Stream<NodeInfo> withUnreadStore(RuleContext context) {
    List<String> read =
        Stream.concat(
                context.seen().backup().value().stream(),
                context.clusterPeers().stream().flatMap(p -> p.backup().stream()))
            .filter(b -> b.kind() == BackupState.Kind.HOLDS || b.kind() == BackupState.Kind.EMPTY)
            .map(BackupState::store)
            .filter(s -> !s.isEmpty())
            .toList();
    return context.clusterPeers().stream()
        .filter(p -> isReading(p) || !RejectedChanges.areLeftOut(context))
        .filter(
            p -> p.backup().filter(b -> b.isUnknown() && !read.contains(b.store())).isPresent());
  }
}
