package sh.crit.e2d.core.internal.stubs;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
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
  default void leasedKeys(String endpoint, long lease, Consumer<byte[]> keys, Duration deadline)
      throws E2dException {}
}
