package sh.crit.e2d.core.internal.engine.observe;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.PeerSighting;

/**
 * Finds another node that should recover the cluster from quorum loss instead of this node. Of any
 * two nodes that can reach each other, at most one may recover, which prevents split brain.
 */
public final class CompetingNodes {
  private CompetingNodes() {}

  /** The nodes from which gossip was received at or after the given time. */
  public static List<NodeInfo> seenSince(long nanos, List<PeerSighting> sightings) {
    return sightings.stream()
        .filter(s -> s.lastSeenNanos() >= nanos)
        .map(PeerSighting::info)
        .toList();
  }

  /**
   * Finds a node whose state prevents this node from recovering the cluster. The Raft logs are not
   * compared, because that is possible only after the local etcd has stopped.
   *
   * @param peerUrl this node's peer URL
   * @return one line that tells the operator what to do; empty if there is no such node
   */
  public static Optional<String> findBlocker(
      DataDescriptor own, String peerUrl, List<NodeInfo> present) {
    return others(peerUrl, present).flatMap(p -> findBlocker(own, p).stream()).findFirst();
  }

  /**
   * Like {@code findBlocker}, but also compares the Raft logs. The local data must be read from
   * disk, because a running etcd does not report the term of its last entry.
   *
   * @param peerUrl this node's peer URL
   * @return one line that tells the operator what to do; empty if there is no such node
   */
  public static Optional<String> fresher(
      DataDescriptor own, String peerUrl, List<NodeInfo> present) {
    return findBlocker(own, peerUrl, present)
        .or(() -> others(peerUrl, present).flatMap(p -> fresher(own, p).stream()).findFirst());
  }

  /**
   * Filters out gossip from earlier runs of this node, which peers may relay. Such gossip has this
   * node's peer URL. The URL in the member list cannot be used for the comparison, because the
   * local data may be a copy of another node's.
   */
  private static Stream<NodeInfo> others(String peerUrl, List<NodeInfo> present) {
    return present.stream().filter(p -> !p.peerUrl().equals(peerUrl));
  }

  private static Optional<String> findBlocker(DataDescriptor own, NodeInfo peer) {
    DataDescriptor data = peer.data();
    if (data.state() == DataDescriptor.State.UNKNOWN) {
      return Optional.of(
          "the data of "
              + peer.name()
              + " is not known at the moment; try again shortly, or stop that node");
    }
    if (!isSame(own, data) || !peer.etcdRunning()) {
      return Optional.empty();
    }
    return Optional.of(
        peer.status() == NodeStatus.RUNNING
            ? "the cluster is served by " + peer.name() + ", so nothing is lost"
            : "etcd runs on " + peer.name() + "; stop that node, so that its log can be compared");
  }

  private static Optional<String> fresher(DataDescriptor own, NodeInfo peer) {
    DataDescriptor data = peer.data();
    if (!isSame(own, data)) {
      return Optional.empty();
    }
    if (data.memberId() == own.memberId()) {
      return Optional.of(
          peer.name()
              + " at "
              + peer.peerUrl()
              + " holds data of the same member; decide which copy is right, stop the other node"
              + " and move its data directory away");
    }
    int order = Long.compare(data.lastTerm(), own.lastTerm());
    order = order == 0 ? Long.compare(data.index(), own.index()) : order;
    if (order > 0) {
      return Optional.of(
          peer.name() + " holds more recent data (" + entry(data) + "); run the command there");
    }
    boolean first = Long.compareUnsigned(data.memberId(), own.memberId()) < 0;
    return order == 0 && first
        ? Optional.of(
            peer.name()
                + " holds the same data ("
                + entry(data)
                + ") and has the lower member ID; run the command there, or stop that node")
        : Optional.empty();
  }

  private static boolean isSame(DataDescriptor own, DataDescriptor data) {
    return data.isIntact() && data.clusterId() == own.clusterId();
  }

  /**
   * Describes the last Raft log entry. A running etcd does not report the term of that entry, so
   * the current term is used instead.
   */
  public static String entry(DataDescriptor data) {
    long term = data.lastTerm() == 0 ? data.term() : data.lastTerm();
    return "entry " + data.index() + " of term " + term;
  }
}
