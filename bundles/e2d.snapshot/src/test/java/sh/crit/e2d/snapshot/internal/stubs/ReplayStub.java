package sh.crit.e2d.snapshot.internal.stubs;

import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Replay;

/** Gives neutral answers for the methods that most fakes of this interface do not need. */
public interface ReplayStub extends Replay {

  @Override
  default void regrant(long lease, long ttlSeconds) throws E2dException {
    grant(lease, ttlSeconds);
  }

  @Override
  default boolean hasLostLease() throws E2dException {
    return false;
  }
}
