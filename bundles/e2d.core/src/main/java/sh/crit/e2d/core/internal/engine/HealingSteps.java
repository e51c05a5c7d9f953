package sh.crit.e2d.core.internal.engine;

import java.time.Duration;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.spi.etcd.EtcdCluster;

/** Carries out the steps against a sick leader and a hung etcd. Neither needs a quorum's answer. */
final class HealingSteps {
  private static final Duration STATUS_DEADLINE = Duration.ofSeconds(2);
  private static final Duration MOVE_DEADLINE = Duration.ofSeconds(10);

  private final EngineParts parts;

  HealingSteps(EngineParts parts) {
    this.parts = parts;
  }

  void addTo(StepTable table) {
    table.on(Step.TakeLeadership.class, (step, run) -> takeLeadership(step));
    table.on(Step.AbortEtcd.class, (step, run) -> abort(step));
  }

  /** Only the sick leader is asked, so a late successor cannot depose an earlier one. */
  private void takeLeadership(Step.TakeLeadership take) throws E2dException {
    EtcdCluster.MemberStatus own = parts.cluster().status(take.clientUrl(), STATUS_DEADLINE);
    if (own.term() != take.term() || own.leaderId() != take.from().id()) {
      throw outdated("the leadership has moved since the decision");
    }
    parts.cluster().moveLeader(take.from().clientUrls(), own.memberId(), MOVE_DEADLINE);
  }

  private void abort(Step.AbortEtcd abort) throws E2dException {
    if (answers(abort.clientUrl()) || parts.process().state().pid() != abort.pid()) {
      throw outdated("etcd no longer hangs");
    }
    parts.process().abort();
  }

  private boolean answers(String clientUrl) {
    try {
      parts.cluster().status(clientUrl, STATUS_DEADLINE);
      return true;
    } catch (E2dException e) {
      return false;
    }
  }

  private static E2dException outdated(String why) {
    return new E2dException(
        ErrorCode.PRECONDITION_FAILED, "core.confirm", "etcd", why + "; the node decides again");
  }
}
