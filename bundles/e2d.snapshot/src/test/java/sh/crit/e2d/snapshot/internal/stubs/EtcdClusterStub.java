package sh.crit.e2d.snapshot.internal.stubs;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;

/** Gives neutral answers for the methods that most fakes of this interface do not need. */
public interface EtcdClusterStub extends EtcdCluster {
  @Override
  default boolean answersPeers(Member member, long clusterId, boolean proxied) {
    return false;
  }

  @Override
  default void handOver(String leader, long memberId, Duration deadline) throws E2dException {
    moveLeader(List.of(leader), memberId, deadline);
  }

  @Override
  default boolean isSendingSnapshot(String endpoint) {
    return false;
  }

  @Override
  default Map<Long, Duration> leases(String endpoint, Duration longest, Duration deadline)
      throws E2dException {
    return Map.of();
  }

  @Override
  default void leasedKeys(String endpoint, long lease, Consumer<byte[]> keys, Duration deadline)
      throws E2dException {}

  @Override
  default boolean renewLease(String endpoint, long lease, Duration deadline) throws E2dException {
    return false;
  }

  @Override
  default KeysHash keysHash(String endpoint, Duration deadline) throws E2dException {
    throw new E2dException(
        ErrorCode.FAILED, "etcd.hash", endpoint, "this client does not support hashes");
  }

  @Override
  default void disarmCorruption(List<String> endpoints, Duration deadline) throws E2dException {}
}
