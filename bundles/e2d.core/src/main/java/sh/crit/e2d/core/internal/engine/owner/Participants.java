package sh.crit.e2d.core.internal.engine.owner;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.core.internal.engine.EngineConfig;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.core.internal.engine.observe.MemberNames;
import sh.crit.e2d.core.internal.engine.observe.MemberNodes;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.OwnerInfo;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.node.NodeOwnership;
import sh.crit.e2d.ownership.node.Participant;

/** Describes this node for the protocol that decides which cluster owns the backup store. */
record Participants(EngineConfig config, EngineState at, OwnerParts parts, MemberNodes nodes) {
  /**
   * @param lastTerm the last known Raft term, used if etcd has no quorum and reports no term
   * @param lastChosen the operator's last known choice, which holds while the store is read again
   */
  Participant of(NodeOwnership known, long lastTerm, Optional<String> lastChosen) {
    long cluster = known.cluster();
    long term =
        nodes
            .quorum()
            .map(ClusterReading::term)
            .or(() -> at.seen().etcd().data().value().map(DataDescriptor::term))
            .filter(reported -> reported != 0)
            .orElse(lastTerm);
    Map<String, String> machines = new HashMap<>();
    Map<String, String> fingerprints = new HashMap<>();
    for (Host host : hosts()) {
      machines.put(host.address(), host.machine());
      fingerprints.put(host.address(), host.fingerprint());
    }
    fingerprints.put(own().address(), parts.fingerprint());
    Participant me =
        known.participant(
            ClusterInstance.of(cluster, term, at.seen().self().name()).on(machines),
            place(cluster, fingerprints),
            nodes.states(),
            at.decision().start());
    Optional<String> chosen =
        chosen().or(() -> lastChosen.filter(any -> at.seen().backup().value().isEmpty()));
    return cluster == 0 ? me.with(me.past().withChosen(chosen)) : me;
  }

  /** Returns the cluster whose backup the operator has chosen, on this node or on another. */
  private Optional<String> chosen() {
    return Stream.concat(
            at.seen().backup().value().stream(),
            nodes.present().flatMap(node -> node.backup().stream()))
        .filter(BackupState::isChosen)
        .flatMap(store -> store.newest().stream())
        .map(offer -> ClusterInstance.of(offer.clusterId(), 0, "").cluster())
        .findFirst();
  }

  /**
   * Where a member actually runs. The member list is not enough, because on a cloned disk it still
   * has the addresses of the original cluster.
   */
  private record Host(String address, String fingerprint, String machine) {}

  private List<Host> hosts() {
    return nodes.members().isEmpty()
        ? Stream.concat(Stream.of(own()), nodes.present().map(this::hostOf)).toList()
        : nodes.members().stream().flatMap(member -> hostOf(member).stream()).toList();
  }

  private Host own() {
    return new Host(
        parts.address(config.peerUrl()),
        parts.fingerprint(),
        at.seen().peers().platform().own().map(CloudMachine::id).orElse(""));
  }

  private Optional<Host> hostOf(Member member) {
    if (nodes.isSelf(member)) {
      return Optional.of(own());
    }
    return nodes
        .lastSeen(member)
        .map(this::hostOf)
        .or(() ->
            member.peerUrls().stream()
                .findFirst()
                .map(url -> new Host(parts.address(url), "", machine(url))));
  }

  private Host hostOf(NodeInfo node) {
    return new Host(
        address(node),
        node.owner().map(OwnerInfo::fingerprint).orElse(""),
        machine(node.peerUrl()));
  }

  private String address(NodeInfo node) {
    return node.owner().map(OwnerInfo::address).orElseGet(() -> parts.address(node.peerUrl()));
  }

  private String machine(String peerUrl) {
    return nodes
        .present()
        .filter(p -> p.peerUrl().equals(peerUrl))
        .findFirst()
        .flatMap(p -> at.seen().peers().platform().at(p.gossip()))
        .map(CloudMachine::id)
        .orElse("");
  }

  private Participant.Place place(long cluster, Map<String, String> members) {
    Map<String, String> data = new HashMap<>();
    nodes
        .present()
        .filter(p -> p.data().isIntact() || (p.data().isAbsent() && !p.etcdRunning()))
        .forEach(
            p -> data.put(address(p), ClusterInstance.of(p.data().clusterId(), 0, "").cluster()));
    data.put(own().address(), ClusterInstance.of(cluster, 0, "").cluster());
    // If volumes are kept, no machine counts as gone, because its volume may be in use on another
    // machine.
    Set<String> gone =
        at.seen().peers().platform().machines().value().orElse(List.of()).stream()
            .filter(m -> m.state() == CloudMachine.State.GONE && !config.spec().keepsVolume())
            .map(CloudMachine::id)
            .collect(Collectors.toSet());
    return new Participant.Place(
        own().address(),
        parts.fingerprint(),
        data,
        gone,
        config.spec().healthTimeout(),
        parts.boot(),
        members,
        cluster == 0 ? nearby() : Set.of(),
        nodes.otherStores(NodeOwnership.digest(config.backupUrl())));
  }

  /**
   * Without a site ID, a reachable node's address proves nothing, because two networks may have it.
   */
  private Set<String> nearby() {
    Observation.Peers peers = at.seen().peers();
    int port = MemberNames.address(config.peerUrl()).port();
    Set<String> found = new HashSet<>();
    for (HostPort node : peers.discovered().value().orElse(List.of())) {
      found.add(parts.address("://" + new HostPort(node.host(), port)));
    }
    if (parts.site().isEmpty()) {
      found.remove(own().address());
      nodes.present().map(this::address).forEach(found::remove);
    }
    peers.platform().existing().forEach(machine -> found.add(machine.id()));
    peers.sightings().forEach(node -> found.add(HexId.format(node.info().data().clusterId())));
    found.remove("");
    return found;
  }
}
