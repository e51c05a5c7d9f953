package sh.crit.e2d.snapshot.internal.stubs;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.restore.KnownLeases;

/** Gives neutral answers for the methods that most fakes of this interface do not need. */
public interface EtcdChangesStub extends EtcdChanges {
  @Override
  default Optional<List<LiveLease>> leases(String endpoint, int most, Duration deadline)
      throws E2dException {
    return Optional.empty();
  }

  @Override
  default long leaseKeys(String endpoint, long lease, Duration deadline) throws E2dException {
    return KnownLeases.ANY_KEYS;
  }

  @Override
  default long leasedKeys(String endpoint, long lease, Consumer<Bytes> keys, Duration deadline)
      throws E2dException {
    return leaseKeys(endpoint, lease, deadline);
  }
}
