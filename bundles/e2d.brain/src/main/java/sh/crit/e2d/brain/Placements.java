package sh.crit.e2d.brain;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.MachineInfo;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.cluster.Placement;

/**
 * Tracks which node ran on which machine (a placement), and which machines are gone, meaning that
 * they will never return. A placement without a machine refers to one run (instance) of a node's
 * e2d process, which only the operator can declare gone.
 *
 * <p>Platforms soon forget terminated machines, so each node saves the machines of its peers and
 * passes them on to nodes that start later.
 */
public final class Placements {
  /** A placement whose instance has this prefix stands for every node on one machine. */
  private static final String ANY_NODE_ON = "machine:";

  private final Observation seen;
  private final long presentSince;
  private final List<Placement> reportedByPeers;

  public Placements(ClusterSpec spec, Observation seen, long nowNanos) {
    this.seen = seen;
    this.presentSince = nowNanos - spec.presence().toNanos();
    this.reportedByPeers =
        present()
            .filter(p -> p.clusterToken().equals(spec.clusterToken()))
            .flatMap(p -> p.machine().stream())
            .flatMap(m -> m.placements().stream())
            .toList();
  }

  Stream<NodeInfo> present() {
    return seen.peers().sightings().stream()
        .filter(s -> s.lastSeenNanos() >= presentSince)
        .map(PeerSighting::info);
  }

  /** Returns the placements that this node has saved and those that reachable nodes report. */
  public Stream<Placement> all() {
    return Stream.concat(seen.state().placements().stream(), reportedByPeers.stream());
  }

  /** Returns the placements that this node must save. */
  public List<Placement> toSave() {
    Map<String, Placement> known = new TreeMap<>();
    reportedByPeers.stream()
        .filter(p -> p.machine().isEmpty() && p.gone())
        .forEach(p -> known.put(key(p), p));
    seen.state().placements().forEach(p -> known.put(key(p), p));
    seen.peers().sightings().stream()
        .sorted(Comparator.comparingLong(PeerSighting::lastSeenNanos))
        .forEach(s ->
            machineOf(s)
                .ifPresent(id ->
                    known.compute(
                        id,
                        (any, before) ->
                            new Placement(
                                s.info().instance(),
                                memberOf(s).orElse(before == null ? 0L : before.memberId()),
                                id,
                                false))));
    return known.values().stream()
        .filter(this::matters)
        .map(p -> new Placement(p.instance(), p.memberId(), p.machine(), isGone(p)))
        .filter(p -> p.gone() || !p.machine().isEmpty())
        .toList();
  }

  /**
   * Returns the placements that this node sends to its peers. While there is no quorum, they
   * include the unreachable nodes, so that the operator can declare all of those nodes lost with
   * one command on any node.
   */
  public List<Placement> toAnnounce() {
    List<Placement> saved = seen.state().placements();
    return seen.cluster().value().isPresent()
        ? saved
        : Stream.concat(
                saved.stream(),
                missed().stream().map(p -> new Placement(p.instance(), 0, "", false)))
            .toList();
  }

  /** The unreachable nodes that may have data, except those that the operator has declared lost. */
  public List<NodeInfo> missed() {
    return seen.peers().sightings().stream()
        .filter(s -> s.lastSeenNanos() < presentSince)
        .map(PeerSighting::info)
        .filter(p -> p.etcdRunning() || !p.data().isAbsent())
        .filter(p -> !seen.state().placements().contains(new Placement(p.instance(), 0, "", true)))
        .toList();
  }

  /**
   * Returns a placement that records that the operator has declared a machine lost. Unlike a
   * confirmation by the platform, it lasts only until there is a cluster again or the machine comes
   * back.
   */
  public static Placement forgotten(String machine) {
    return new Placement(ANY_NODE_ON + machine, 0, "", true);
  }

  boolean isForgotten(String machine) {
    return all().anyMatch(forgotten(machine)::equals);
  }

  /**
   * Returns the IDs of the machines to look up on the platform: those whose nodes are unreachable,
   * but that are not known to be gone.
   */
  public List<String> inDoubt() {
    return seen.state().placements().stream()
        .filter(p -> !p.gone() && !isPresent(p))
        .map(Placement::machine)
        .toList();
  }

  /**
   * Whether the platform or some node reports that the placement's machine or node is gone. False
   * if the node is reachable, or if the platform lists the machine in another state.
   */
  public boolean isGone(Placement placement) {
    return !isPresent(placement)
        && seen.peers().platform().machines().value().orElse(List.of()).stream()
            .filter(m -> m.id().equals(placement.machine()))
            .findFirst()
            .map(m -> m.state() == CloudMachine.State.GONE)
            .orElseGet(() -> all().anyMatch(p -> p.gone() && key(p).equals(key(placement))));
  }

  /** Whether the placement refers to the given run of a node, or to that node's machine. */
  public static boolean isOf(Placement placement, NodeInfo node) {
    return placement.instance().equals(node.instance())
        || announced(node)
            .filter(id -> id.equals(placement.machine()) || placement.equals(forgotten(id)))
            .isPresent();
  }

  private boolean isPresent(Placement placement) {
    return present().anyMatch(node -> isOf(placement, node));
  }

  private static String key(Placement placement) {
    return placement.machine().isEmpty() ? placement.instance() : placement.machine();
  }

  private static Optional<String> announced(NodeInfo node) {
    return node.machine().map(MachineInfo::id).filter(id -> !id.isEmpty());
  }

  /**
   * Returns the machine of a peer. If the peer does not announce one, it is looked up by address,
   * but only while the peer is reachable, because the address may be reused.
   */
  private Optional<String> machineOf(PeerSighting sighting) {
    return announced(sighting.info())
        .or(() ->
            seen.peers()
                .platform()
                .at(sighting.info().gossip())
                .filter(any -> sighting.lastSeenNanos() >= presentSince)
                .map(CloudMachine::id));
  }

  /**
   * Returns the member ID of a peer. Falls back to the member lists, because a joining node becomes
   * a member before it can announce its ID, and may be killed in between.
   */
  private Optional<Long> memberOf(PeerSighting sighting) {
    NodeInfo node = sighting.info();
    return node.data().isIntact()
        ? Optional.of(node.data().memberId())
        : Stream.concat(
                seen.cluster().value().map(ClusterReading::members).stream(),
                seen.etcd().data().value().map(DataDescriptor::members).stream())
            .flatMap(List::stream)
            .filter(m -> m.isAt(node.peerUrl()))
            .map(Member::id)
            .findFirst();
  }

  /**
   * Whether to keep a placement. It is kept while a known peer or the local data may refer to it.
   */
  private boolean matters(Placement placement) {
    if (placement.instance().startsWith(ANY_NODE_ON)) {
      return seen.cluster().value().isEmpty();
    }
    DataDescriptor data = seen.etcd().data().value().orElseGet(() -> DataDescriptor.unknown(""));
    return seen.peers().sightings().stream().anyMatch(s -> isOf(placement, s.info()))
        || reportedByPeers.contains(new Placement(placement.instance(), 0, "", false))
        || (!data.isAbsent() && data.members().isEmpty())
        || data.members().stream().anyMatch(m -> m.id() == placement.memberId());
  }
}
