package sh.crit.e2d.brain.internal;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Memory;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.internal.bootstrap.BackupChoice;
import sh.crit.e2d.brain.internal.bootstrap.InPlaceRestore;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.FailureDetector;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.brain.internal.context.StoreOwners;
import sh.crit.e2d.brain.internal.healing.Healing;
import sh.crit.e2d.brain.internal.recovery.NoClusterRules;
import sh.crit.e2d.brain.internal.recovery.Recovery;
import sh.crit.e2d.brain.internal.recovery.Successors;
import sh.crit.e2d.brain.internal.recovery.VotersGone;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.NodeStatus;

/** Chooses which rules apply, based on the state of the local etcd and its data. */
public final class RuleSelector {
  private RuleSelector() {}

  /** Updates the memory and decides. */
  public static Decision decide(RuleContext context) {
    Decision decision = select(context.with(update(context)));
    return StopGuard.check(context, Healing.keepQuorum(context, decision));
  }

  /**
   * Lets each set of rules update the memory. FailureDetector must come last, because it overwrites
   * the time of the last observation, which the others need.
   */
  private static Memory update(RuleContext context) {
    Memory recovering =
        Recovery.update(VotersGone.update(Departure.update(Replacement.update(context))));
    Memory restoring = InPlaceRestore.update(context.with(recovering));
    Memory choosing = BackupChoice.update(context.with(restoring));
    Memory healing = Healing.update(context.with(choosing));
    return FailureDetector.update(context.with(healing));
  }

  private static Decision select(RuleContext context) {
    if (Departure.applies(context) && context.state().inPlaceRestore().isEmpty()) {
      return Departure.decide(context, () -> byData(context));
    }
    if (context.state().stance() == Stance.LEFT) {
      return Healing.decide(context, Leaving.decide(context));
    }
    return VotersGone.decide(context).orElseGet(() -> byData(context));
  }

  private static Decision byData(RuleContext context) {
    Optional<Decision> rewinding = InPlaceRestore.decide(context);
    if (rewinding.isPresent()) {
      return rewinding.get();
    }
    Optional<Decision> replaced =
        StoreOwners.stopReplaced(context).or(() -> Successors.stopEarlyStart(context));
    if (replaced.isPresent()) {
      return replaced.get();
    }
    if (context.etcd().running()) {
      return Healing.decide(context, EtcdRunningRules.decide(context));
    }
    DataDescriptor data = context.data();
    return switch (data.state()) {
      case UNKNOWN ->
          new DecisionBuilder(context, Situation.NONE)
              .wait(
                  NodeStatus.STARTING,
                  "the data directory has not been read yet",
                  List.of(WaitingState.RETRY.of("a readable data directory: " + data.detail())));
      case CORRUPT -> CorruptData.decide(context, data.detail());
      case INTACT ->
          context
              .etcd()
              .refusal()
              .map(exit -> CorruptData.decide(context, exit.detail()))
              .orElseGet(() -> StoppedMemberRules.decide(context));
      case ABSENT ->
          context
              .cluster()
              .map(c -> Joining.decide(context, c))
              .orElseGet(
                  () -> InPlaceRestore.withRecoveryAdvice(context, NoClusterRules.decide(context)));
    };
  }
}
