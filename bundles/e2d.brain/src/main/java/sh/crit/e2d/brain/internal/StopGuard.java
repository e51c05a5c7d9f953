package sh.crit.e2d.brain.internal;

import java.util.List;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.ClusterReading;

/**
 * Keeps every rule from stopping etcd before this node has read the cluster's state. To a rule, a
 * cluster that was not queried yet looks like one without a quorum. This happens after e2d's OSGi
 * bundles are replaced at runtime, and after the e2d process was suspended.
 */
final class StopGuard {
  /**
   * How long a failed read counts as evidence that there is no quorum. This must be generous: a
   * failure is dated from when its request was sent, and stays the latest result until the next
   * request has timed out too.
   */
  private static final long FAILURE_LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(30);

  private StopGuard() {}

  static Decision check(RuleContext context, Decision decision) {
    boolean stops =
        decision
            .step()
            .filter(s -> s instanceof Step.Halt || s instanceof Step.AbortEtcd)
            .isPresent();
    if (!stops || context.cluster().isPresent() || hasFoundNoQuorum(context)) {
      return decision;
    }
    return new DecisionBuilder(context.with(decision.memory()), decision.situation())
        .wait(
            decision.status(),
            decision.reason(),
            List.of(WaitingState.MOMENT.of("an up-to-date member list")));
  }

  /**
   * Whether reads have been failing for long enough to show that there is no quorum. One failure is
   * not enough, because the first request of a new client may time out.
   */
  private static boolean hasFoundNoQuorum(RuleContext context) {
    Fact<ClusterReading> last = context.seen().cluster();
    boolean failed = last.value().isEmpty() && !last.isPending();
    return failed
        && context.nowNanos() - last.atNanos() <= FAILURE_LIFETIME_NANOS
        && context.withoutQuorumNanos() >= context.spec().readingLifetime().toNanos();
  }
}
