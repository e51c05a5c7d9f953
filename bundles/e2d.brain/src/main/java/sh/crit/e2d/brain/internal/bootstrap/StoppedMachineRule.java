package sh.crit.e2d.brain.internal.bootstrap;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.StoppedMachines;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.NodeStatus;

/**
 * Keeps nodes without data from restoring or bootstrapping a cluster while {@link StoppedMachines}
 * may hold its data.
 */
public final class StoppedMachineRule {
  private static final String REASON = "a stopped machine may hold the cluster's data";

  /**
   * How long to wait for the cloud platform's first list of machines. The wait is limited, because
   * the list never arrives if a permission is missing.
   */
  private static final Duration FIRST_LIST = Duration.ofSeconds(30);

  private StoppedMachineRule() {}

  public static Optional<Decision> decide(RuleContext context) {
    if (BackupChoice.replacedClusterId(context) != 0) {
      // Do not wait, because the running cluster has agreed to replace its data with a backup.
      return Optional.empty();
    }
    return Optional.of(awaited(context))
        .filter(waits -> !waits.isEmpty())
        .map(waits ->
            new DecisionBuilder(context, Situation.WAITS_FOR_NODES)
                .wait(NodeStatus.WAITING, REASON, waits));
  }

  /**
   * Waits for the platform to report the state of the machines that are recorded in the backup
   * store. This rule runs after the cluster that owns the store has been asked to answer, so that
   * the two waits overlap.
   */
  public static Optional<Decision> awaitLookups(RuleContext context) {
    return new StoppedMachines(context.spec(), context.seen(), context.nowNanos())
        .pending().stream()
            .findFirst()
            .filter(any -> BackupChoice.replacedClusterId(context) == 0)
            .map(id -> WaitingState.MOMENT.of("the platform to report the state of machine " + id))
            .map(
                what -> new DecisionBuilder(context, Situation.WAITS_FOR_NODES).wait(REASON, what));
  }

  private static List<Awaited> awaited(RuleContext context) {
    StoppedMachines machines =
        new StoppedMachines(context.spec(), context.seen(), context.nowNanos());
    boolean listExpected =
        context.platform().own().isPresent()
            || context.withoutQuorumNanos() <= FIRST_LIST.toNanos();
    if (listExpected && machines.areUnknown()) {
      String problem =
          context.platform().machines().value().isPresent()
              ? "the list does not include this machine"
              : context.platform().machines().problem();
      return List.of(WaitingState.DISCOVERY.of("the platform's list of machines: " + problem));
    }
    return machines.awaited().stream()
        .map(m ->
            WaitingState.STOPPED_MACHINE.of(
                m.id(), m.state().name().toLowerCase(Locale.ROOT), m.id()))
        .toList();
  }
}
