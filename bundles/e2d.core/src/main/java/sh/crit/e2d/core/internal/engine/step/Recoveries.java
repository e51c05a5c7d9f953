package sh.crit.e2d.core.internal.engine.step;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.QuorumLossState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.cluster.RecoveryRecord;

/**
 * Tracks the recoveries from quorum loss that a node's data has gone through. In a recovery, one
 * member continues alone and abandons the others. Members that join later learn of the recoveries
 * by gossip, so that they stay known as long as the cluster exists.
 */
public final class Recoveries {
  private Recoveries() {}

  /** Returns the recoveries that still apply if the cluster continues with this data. */
  static List<RecoveryRecord> of(NodeState state, DataDescriptor data) {
    return state.recoveries().stream()
        .filter(r -> r.clusterId() == data.clusterId() && !r.gaveUp(data))
        .toList();
  }

  /**
   * Returns the updated list of recoveries if gossip has changed it; otherwise empty. Unless a
   * cluster with a quorum lists the local member, this node learns only of recoveries that
   * abandoned it.
   */
  public static Optional<List<RecoveryRecord>> newlyReported(NodeState state, Observation seen) {
    Optional<ClusterReading> cluster = seen.cluster().value();
    Optional<DataDescriptor> data = seen.etcd().data().value().filter(DataDescriptor::isIntact);
    if (cluster.isEmpty() || data.isEmpty() || !isMember(cluster.get(), data.get())) {
      return data.flatMap(own -> newlyGivenUp(state, seen, own));
    }
    List<RecoveryRecord> all = new ArrayList<>(of(state, data.get()));
    seen.peers().sightings().stream()
        .map(PeerSighting::info)
        .filter(p -> isMember(cluster.get(), p.data()))
        .flatMap(p -> p.recoveries().stream())
        .filter(r -> r.tookPlaceIn(data.get()) && !all.contains(r))
        .distinct()
        .forEach(all::add);
    return all.equals(state.recoveries()) ? Optional.empty() : Optional.of(all);
  }

  /**
   * Adds a newly announced recovery that abandoned this node's data. Such data must not start
   * again, even if the recovered node becomes unreachable.
   */
  private static Optional<List<RecoveryRecord>> newlyGivenUp(
      NodeState state, Observation seen, DataDescriptor own) {
    return seen.peers().sightings().stream()
        .flatMap(s -> s.info().recoveries().stream())
        .filter(r -> r.gaveUp(own) && !r.isBehind(own) && !state.recoveries().contains(r))
        .findFirst()
        .map(r -> Stream.concat(state.recoveries().stream(), Stream.of(r)).toList());
  }

  /**
   * Updates this node's saved promise to support a recovery. The promise is dropped when the node's
   * data is gone, or when its member is part of a cluster with a quorum again.
   */
  public static NodeState withPromise(NodeState state, Observation seen, QuorumLossState loss) {
    Optional<ClusterReading> cluster = seen.cluster().value().filter(c -> seen.etcd().running());
    boolean ended =
        seen.etcd()
            .data()
            .value()
            .filter(d -> d.isAbsent() || cluster.filter(c -> isMember(c, d)).isPresent())
            .isPresent();
    return state.withPromisedTo(ended ? "" : loss.unsaved(state).orElse(state.promisedTo()));
  }

  private static boolean isMember(ClusterReading cluster, DataDescriptor data) {
    return data.clusterId() == cluster.clusterId() && cluster.member(data.memberId()).isPresent();
  }
}
