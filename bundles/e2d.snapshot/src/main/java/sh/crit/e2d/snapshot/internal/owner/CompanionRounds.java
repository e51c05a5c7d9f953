package sh.crit.e2d.snapshot.internal.owner;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.record.StoreOwnership;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.schedule.Timing;

/**
 * Periodically checks, on a companion, which cluster owns the backup store. A companion has no data
 * itself, so it takes part in the ownership protocol only while its etcd has a leader.
 */
public final class CompanionRounds implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CompanionRounds.class);

  private final StoreOwnership owner;
  private final OwnMember member;
  private final Loop loop = new Loop("the store ownership check", Loop.UNLIMITED, LOG::error);

  public CompanionRounds(StoreOwnership owner, OwnMember member) {
    this.owner = owner;
    this.member = member;
  }

  public void start(Timing timing) {
    loop.repeatOn(
        timing::after, StoreOwnership.ASKING_INTERVAL, this::turn, StoreOwnership.INTERVAL);
  }

  private Duration turn() {
    boolean serves = false;
    try {
      EtcdCluster.MemberStatus now = member.status();
      serves = now.leaderId() != 0;
      Participant me =
          new Participant(
              ClusterInstance.of(now.clusterId(), now.term(), member.node()),
              Participant.Role.SERVING,
              Participant.Intent.CLAIM,
              Participant.Place.UNKNOWN,
              Participant.Past.NONE);
      if (serves && owner.turn(me).verdict() == Ownership.Verdict.ASKING) {
        return StoreOwnership.ASKING_INTERVAL;
      }
    } catch (E2dException e) {
      LOG.debug("the owner of the store is not known now", e);
    }
    return serves ? StoreOwnership.INTERVAL : StoreOwnership.ASKING_INTERVAL;
  }

  @Override
  public void close() {
    loop.close();
  }
}
