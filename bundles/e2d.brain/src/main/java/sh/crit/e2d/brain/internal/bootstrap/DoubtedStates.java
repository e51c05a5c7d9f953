package sh.crit.e2d.brain.internal.bootstrap;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.BackupState.Offer;
import sh.crit.e2d.internal.cluster.NodeInfo;

/**
 * Handles doubtful states. A state is a version of the cluster's data that can be restored from a
 * backup. It is doubtful if, for example, it combines the newest keys with older etcd users, and
 * only the operator may then choose it. A node announces such a state like any other, and adds that
 * it is waiting for a choice. If it is the best state, all nodes wait, even if another node offers
 * a state of the same backup that is not doubtful. The operator's choice on any one node then takes
 * precedence over all offers.
 */
public final class DoubtedStates {
  private DoubtedStates() {}

  /** The states that the operator has chosen, and that no node has rejected since. */
  static List<Offer> chosen(RuleContext context) {
    return Stream.concat(
            context.seen().backup().value().stream(),
            context.clusterPeers().stream().flatMap(p -> p.backup().stream()))
        .filter(BackupState::isChosen)
        .flatMap(store -> store.newest().stream())
        .filter(offer -> !KnownBackups.isRejected(context, offer))
        .toList();
  }

  /**
   * Describes what the nodes wait for before they restore the given state; empty if they need not
   * wait.
   */
  public static Optional<Awaited> awaited(RuleContext context, Offer state) {
    return awaited(context, state, choice -> true);
  }

  /**
   * Like {@link #awaited}, but ignores that another store may have a still later state. That is no
   * reason to prefer a survivor's older data.
   */
  public static Optional<Awaited> awaitedForItself(RuleContext context, Offer state) {
    return awaited(context, state, choice -> !choice.ofPartner());
  }

  private static Optional<Awaited> awaited(
      RuleContext context, Offer state, Predicate<BackupState.Choice> counts) {
    if (!chosen(context).isEmpty()) {
      return Optional.empty();
    }
    Predicate<BackupState> doubts =
        store ->
            store.awaitsChoice()
                && store.choice().filter(counts).isPresent()
                && store.newest().filter(own -> isOfSameBackup(own.id(), state.id())).isPresent();
    Optional<BackupState> own = context.seen().backup().value().filter(doubts);
    if (own.isPresent()) {
      return own.flatMap(BackupState::choice)
          .map(asked -> WaitingState.BACKUP_CHOICE.of(asked.why()));
    }
    List<String> nodes =
        context.clusterPeers().stream()
            .filter(p -> p.backup().filter(doubts).isPresent())
            .map(NodeInfo::name)
            .toList();
    return nodes.isEmpty()
        ? Optional.empty()
        : Optional.of(
            WaitingState.BACKUP_CHOICE.of(
                "e2d status on %s shows why %s is not restored automatically, and your options"
                    .formatted(String.join(" or ", nodes), state.id())));
  }

  /** Describes what the nodes wait for before they restore the best known state. */
  public static Optional<Awaited> awaited(RuleContext context) {
    return KnownBackups.best(context).flatMap(best -> awaited(context, best));
  }

  /** Whether the operator has chosen a state other than the given one. */
  static boolean isPassedOver(RuleContext context, String state) {
    List<Offer> chosen = chosen(context);
    return !chosen.isEmpty() && chosen.stream().noneMatch(offer -> offer.id().equals(state));
  }

  static boolean isOfSameBackup(String state, String other) {
    return RejectedChanges.backup(state).equals(RejectedChanges.backup(other));
  }
}
