package sh.crit.e2d.core.internal.engine.observe;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.engine.EngineConfig;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.OwnerInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.ownership.node.MemberStates;

/**
 * Matches the etcd members of this node's cluster to their e2d nodes, and evaluates what those
 * nodes gossip about which cluster owns the backup store.
 */
public final class MemberNodes {
  private final EngineState at;
  private final long cluster;
  private final long presentSince;

  /**
   * @param cluster the cluster ID in the local etcd data; 0 if there is no data
   */
  public MemberNodes(EngineConfig config, EngineState at, long cluster) {
    this.at = at;
    this.cluster = cluster;
    this.presentSince = at.atNanos() - config.spec().presence().toNanos();
  }

  /** Returns the cluster if it has a quorum and the local etcd is a running member of it. */
  public Optional<ClusterReading> quorum() {
    Observation seen = at.seen();
    return seen.cluster()
        .value()
        .filter(c ->
            seen.etcd().running()
                && c.clusterId() == cluster
                && c.members().stream().anyMatch(this::isSelf));
  }

  public List<Member> members() {
    return quorum()
        .map(ClusterReading::members)
        .or(() -> at.seen().etcd().data().value().map(DataDescriptor::members))
        .orElse(List.of());
  }

  public boolean isSelf(Member member) {
    return at.seen()
        .etcd()
        .data()
        .value()
        .filter(DataDescriptor::isIntact)
        .map(data -> data.memberId() == member.id())
        .orElseGet(() -> member.isAt(at.seen().self().peerUrl()));
  }

  /** Returns the last gossip message of another member's node, however old it is. */
  public Optional<NodeInfo> lastSeen(Member member) {
    return sighting(member).map(PeerSighting::info);
  }

  private Optional<PeerSighting> sighting(Member member) {
    return at.seen().peers().sightings().stream()
        .filter(s -> !isSelf(member) && holds(s.info(), member))
        .max(
            Comparator.comparing((PeerSighting s) -> member.isAt(s.info().peerUrl()))
                .thenComparingLong(PeerSighting::lastSeenNanos));
  }

  private boolean holds(NodeInfo node, Member member) {
    return node.data().isOf(cluster, member.id())
        || (node.data().state() == DataDescriptor.State.UNKNOWN && member.isAt(node.peerUrl()));
  }

  /** All nodes that were recently reachable, whatever data they have. */
  public Stream<NodeInfo> present() {
    return CompetingNodes.seenSince(presentSince, at.seen().peers().sightings()).stream();
  }

  /** The other members' nodes that were recently reachable. */
  private Stream<NodeInfo> others() {
    return members().stream().flatMap(member -> presentAs(member).stream());
  }

  private Optional<NodeInfo> presentAs(Member member) {
    return sighting(member)
        .filter(s -> s.lastSeenNanos() >= presentSince)
        .map(PeerSighting::info)
        .filter(node -> node.data().isOf(cluster));
  }

  /** Returns the first non-empty value of the given field in the other members' gossip. */
  public Optional<String> firstAnnounced(Function<OwnerInfo, String> what) {
    return others()
        .flatMap(node -> node.owner().stream())
        .map(what)
        .filter(text -> !text.isEmpty())
        .findFirst();
  }

  public MemberStates states() {
    List<Member> voters = members().stream().filter(member -> !member.learner()).toList();
    return new MemberStates(
        quorum().isPresent(),
        voters.size(),
        voters.stream().anyMatch(this::isSelf),
        states(voters.stream().flatMap(member -> presentAs(member).stream())),
        states(others()).contains(OwnerInfo.State.COPY));
  }

  private static List<OwnerInfo.State> states(Stream<NodeInfo> nodes) {
    return nodes.flatMap(node -> node.owner().stream()).map(OwnerInfo::state).toList();
  }

  /** Whether the engine's decision starts etcd while the cluster has no running quorum. */
  public boolean startsCold() {
    return at.decision()
            .step()
            .filter(s -> s instanceof Step.StartExisting || s instanceof Step.Recover)
            .isPresent()
        && at.seen().cluster().value().isEmpty()
        && others().noneMatch(node -> node.status() == NodeStatus.RUNNING);
  }

  /**
   * The digests of the members' stores that differ from this node's, as last gossiped; an empty
   * string if unknown. An earlier URL may name the same place, so this node's own never counts as
   * another store.
   */
  public Set<String> otherStores(String own) {
    return members().stream()
        .filter(member -> !isSelf(member))
        .map(member -> lastSeen(member).flatMap(NodeInfo::owner).map(OwnerInfo::store).orElse(""))
        .filter(store -> !store.equals(own))
        .collect(Collectors.toSet());
  }

  /** The IDs of the other clusters whose data the reachable nodes have. */
  public Set<Long> otherClusterIds() {
    return present()
        .map(NodeInfo::data)
        .filter(data -> data.isIntact() && data.clusterId() != cluster)
        .map(DataDescriptor::clusterId)
        .collect(Collectors.toSet());
  }
}
