package sh.crit.e2d.brain.internal.bootstrap;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.NodeInfo;

/**
 * Handles incremental backups (changes) that cannot be applied to their full backup. A state is a
 * full backup plus its changes up to some revision, and each node offers the state that it can
 * restore from its backup store.
 *
 * <p>If a state is rejected, restoring any other state would lose writes that were backed up. So
 * the nodes restore nothing until one of them offers an earlier state of the same full backup. A
 * node does so on the operator's command, or when the full backup itself may be the damaged part.
 * Until then the node announces the content of its store as unknown.
 *
 * <p>Changes are rejected if one does not match the version or the creation revision of its etcd
 * key, or if the temporary etcd that applies them has failed three times. A temporary etcd or
 * etcdutl counts as failed when it has made no progress for five to ten minutes.
 */
public final class RejectedChanges {
  private RejectedChanges() {}

  /** Returns the rejected states, as ID@REVISION, whose full backup no node has rejected. */
  private static Stream<String> rejected(RuleContext context) {
    List<String> all = KnownBackups.rejected(context).toList();
    return all.stream().filter(id -> !all.contains(backup(id)));
  }

  static String backup(String state) {
    return state.split("@", 2)[0];
  }

  private static boolean isReplaced(RuleContext context, String state) {
    return DoubtedStates.isPassedOver(context, state)
        || KnownBackups.usable(context).anyMatch(o -> backup(o.id()).equals(backup(state)));
  }

  /**
   * Whether a node offers an earlier state in place of a rejected one. The other nodes then need
   * not offer any state.
   */
  static boolean areLeftOut(RuleContext context) {
    return !DoubtedStates.chosen(context).isEmpty()
        || rejected(context).anyMatch(state -> isReplaced(context, state));
  }

  /** Returns a rejected state for which no replacement may be restored yet. */
  private static Optional<String> undecided(RuleContext context) {
    return rejected(context)
        .filter(state -> !isReplaced(context, state))
        .filter(state -> !withoutOffer(context).isEmpty() || isPassedOver(context, state))
        .findFirst();
  }

  /**
   * Whether a node still offers the rejected state, although a usable state exists. A node keeps
   * offering a state until it has read its store again.
   */
  private static boolean isPassedOver(RuleContext context, String state) {
    return KnownBackups.all(context).stream().anyMatch(o -> o.id().equals(state))
        && KnownBackups.usable(context).findAny().isPresent();
  }

  /** Returns the names of the nodes that announce the content of their store as unknown. */
  private static List<String> withoutOffer(RuleContext context) {
    return Stream.concat(
            Stream.of(context.self().name()).filter(n -> context.seen().backup().value().isEmpty()),
            context.clusterPeers().stream()
                .filter(p -> p.backup().filter(BackupState::isUnknown).isPresent())
                .map(NodeInfo::name))
        .toList();
  }

  /**
   * Whether rejected changes make it certain, or likely, that the given state cannot be restored.
   */
  static boolean prevent(RuleContext context, String state) {
    boolean offers =
        context
            .seen()
            .backup()
            .value()
            .flatMap(BackupState::newest)
            .filter(o -> o.id().equals(state))
            .isPresent();
    return rejected(context).anyMatch(state::equals)
        && (isReplaced(context, state) || (!offers && !withoutOffer(context).isEmpty()));
  }

  /** Describes what the nodes wait for; empty if they are not waiting. */
  public static Optional<Awaited> awaited(RuleContext context) {
    return undecided(context).map(state -> awaited(context, state));
  }

  private static Awaited awaited(RuleContext context, String state) {
    if (context.seen().backup().value().isEmpty()) {
      return WaitingState.BACKUP_CHOICE.of(context.seen().backup().problem());
    }
    List<String> nodes = withoutOffer(context);
    return nodes.isEmpty()
        ? WaitingState.OTHER_NODE.of(
            "the node that has " + state + " to find out how much of it can be restored")
        : WaitingState.BACKUP_CHOICE.of(
            "e2d status on %s shows how much of %s is usable, and how to restore that part"
                .formatted(String.join(" or ", nodes), state));
  }
}
