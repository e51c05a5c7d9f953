package sh.crit.e2d.vitals.internal.stubs;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.gossip.Gossip;

/** Gives neutral answers for the methods that most fakes of this interface do not need. */
public interface GossipStub extends Gossip {
  @Override
  default Optional<NodeInfo> published() {
    return Optional.empty();
  }

  @Override
  default List<HostPort> currentSeeds() {
    return List.of();
  }

  @Override
  default boolean isOnLoopback() {
    return false;
  }
}
