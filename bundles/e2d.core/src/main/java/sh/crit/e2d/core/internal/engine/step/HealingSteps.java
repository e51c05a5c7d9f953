package sh.crit.e2d.core.internal.engine.step;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.engine.EngineErrors;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;

/** Carries out the steps that deal with an unhealthy leader or a hung etcd. */
final class HealingSteps {
  private static final Logger LOG = LoggerFactory.getLogger(HealingSteps.class);
  private static final Duration STATUS_DEADLINE = Duration.ofSeconds(2);
  private static final Duration MOVE_DEADLINE = Duration.ofSeconds(10);

  /**
   * A short deadline, because leases expire during the wait. A working etcd transfers leadership in
   * a fraction of this time.
   */
  private static final Duration HURRIED = Duration.ofSeconds(1);

  private final EngineParts parts;

  HealingSteps(EngineParts parts) {
    this.parts = parts;
  }

  void addTo(StepTable table) {
    table.on(Step.TakeLeadership.class, (step, run) -> takeLeadership(step));
    table.on(Step.GiveUpLeadership.class, (step, run) -> giveUp(step));
    table.on(Step.AbortEtcd.class, (step, run) -> abort(step));
  }

  /**
   * Transfers the leadership to the local member. The request is sent only to the unhealthy leader,
   * so that a late request cannot take the leadership from a newly elected one.
   */
  private void takeLeadership(Step.TakeLeadership take) throws E2dException {
    EtcdCluster.MemberStatus own = parts.cluster().status(take.clientUrl(), STATUS_DEADLINE);
    if (own.term() != take.term() || own.leaderId() != take.from().id()) {
      throw EngineErrors.outdated("the leadership has moved since the decision");
    }
    parts.cluster().handOver(take.from().clientUrls().get(0), own.memberId(), MOVE_DEADLINE);
  }

  private void giveUp(Step.GiveUpLeadership give) throws E2dException {
    Member successor = successor(give);
    // Check once more whether the local leader serves. A long request may have blocked all members,
    // and the follower may merely have finished it a moment sooner.
    if (reading(List.of(give.clientUrl()), HURRIED).isPresent()) {
      throw EngineErrors.outdated("etcd serves again");
    }
    try {
      parts.cluster().handOver(give.clientUrl(), successor.id(), HURRIED);
    } catch (E2dException e) {
      if (!leads(give, successor)) {
        return;
      }
      if (give.suspension().isZero()) {
        throw e;
      }
      LOG.warn(
          "etcd does not transfer leadership, so it is suspended"
              + " until the others have elected a leader: {}",
          e.getMessage());
      parts.process().suspend(give.suspension());
    }
  }

  private boolean leads(Step.GiveUpLeadership give, Member witness) throws E2dException {
    return parts.cluster().status(witness.clientUrls().get(0), STATUS_DEADLINE).leaderId()
        == give.memberId();
  }

  /**
   * Picks the next leader: a voter that serves a read. Such a member has applied the whole log, so
   * it is not stuck like the current leader.
   */
  private Member successor(Step.GiveUpLeadership give) throws E2dException {
    for (Member member : give.successors()) {
      if (reading(member.clientUrls(), STATUS_DEADLINE)
          .filter(r -> r.leaderId() == give.memberId())
          .isPresent()) {
        return member;
      }
    }
    throw EngineErrors.outdated("no other voter serves and follows this member");
  }

  private Optional<ClusterReading> reading(List<String> urls, Duration deadline) {
    try {
      return Optional.of(parts.cluster().read(urls, deadline));
    } catch (E2dException e) {
      LOG.debug("{} does not serve", urls, e);
      return Optional.empty();
    }
  }

  private void abort(Step.AbortEtcd abort) throws E2dException {
    if (responds(abort.clientUrl()) || parts.process().state().pid() != abort.pid()) {
      throw EngineErrors.outdated("etcd no longer hangs");
    }
    parts.process().abort();
  }

  private boolean responds(String clientUrl) {
    try {
      EtcdCluster.MemberStatus first = parts.cluster().status(clientUrl, STATUS_DEADLINE);
      return first.applied() >= first.index()
          || parts.cluster().status(clientUrl, STATUS_DEADLINE).applied() > first.applied();
    } catch (E2dException e) {
      return false;
    }
  }
}
