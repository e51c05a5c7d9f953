package sh.crit.e2d.core.internal.engine;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.ClusterReading;
import sh.crit.e2d.api.model.DataDescriptor;
import sh.crit.e2d.api.model.Member;
import sh.crit.e2d.api.model.NodeInfo;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.PlatformReport;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.SuccessorSigns;
import sh.crit.e2d.core.internal.state.OwnerMemory;
import sh.crit.e2d.spi.owner.Claimant;
import sh.crit.e2d.spi.owner.Claimant.Intent;
import sh.crit.e2d.spi.owner.Claimant.Role;
import sh.crit.e2d.spi.owner.Party;

/** Describes this node to the owner of its store. */
record Claimants(EngineConfig config, EngineState at, OwnerParts parts) {
  /**
   * Returns what this node is.
   *
   * @param known about the cluster of its data, which is 0 without data
   */
  Claimant of(OwnerMemory.Content known) {
    Observation seen = at.seen();
    Optional<ClusterReading> quorum = quorum(seen, known.cluster());
    Role role = quorum.isPresent() ? Role.SERVING : known.cluster() == 0 ? Role.EMPTY : Role.DOWN;
    long term =
        quorum
            .map(ClusterReading::term)
            .or(() -> seen.etcd().data().value().map(DataDescriptor::term))
            .orElse(0L);
    Map<String, String> machines = new HashMap<>();
    members(quorum).forEach(url -> machines.put(address(url), machine(url)));
    Party party = Party.of(known.cluster(), term, seen.self().name()).on(machines);
    return new Claimant(
        party,
        role,
        intent(at, known),
        place(known.cluster()),
        new Claimant.Past(false, false, "", known.servedMillis(), known.startedMillis()));
  }

  /** The cluster, if it has a quorum and this node's etcd runs in it. */
  static Optional<ClusterReading> quorum(Observation seen, long cluster) {
    return seen.cluster()
        .value()
        .filter(
            c ->
                seen.etcd().running()
                    && c.clusterId() == cluster
                    && c.members().stream().anyMatch(m -> m.isAt(seen.self().peerUrl())));
  }

  /** A node that is about to join must not take its own cluster's answer for that of a rival. */
  static Intent intent(EngineState at, OwnerMemory.Content known) {
    String reason = at.decision().reason();
    if (quorum(at.seen(), known.cluster()).isPresent() || reason.equals(SuccessorSigns.CLAIMING)) {
      return Intent.CLAIM;
    }
    boolean asks =
        known.cluster() == 0
            ? at.decision().situation() == Situation.STORE_OWNED
            : known.replacedBy().isEmpty();
    return asks ? Intent.ASK : Intent.WATCH;
  }

  private Stream<String> members(Optional<ClusterReading> quorum) {
    List<Member> listed =
        quorum
            .map(ClusterReading::members)
            .or(() -> at.seen().etcd().data().value().map(DataDescriptor::members))
            .orElse(List.of());
    return listed.isEmpty()
        ? Stream.concat(Stream.of(config.peerUrl()), present().map(NodeInfo::peerUrl))
        : listed.stream().flatMap(member -> member.peerUrls().stream().limit(1));
  }

  private Stream<NodeInfo> present() {
    return CompetingNodes.heardSince(
        at.atNanos() - config.spec().presence().toNanos(), at.seen().peers().sightings())
        .stream();
  }

  private String machine(String peerUrl) {
    PlatformReport platform = at.seen().peers().platform();
    Optional<CloudMachine> found =
        peerUrl.equals(config.peerUrl())
            ? platform.own()
            : present()
                .filter(p -> p.peerUrl().equals(peerUrl))
                .findFirst()
                .flatMap(p -> platform.at(p.gossip()));
    return found.map(CloudMachine::id).orElse("");
  }

  private Claimant.Place place(long cluster) {
    Map<String, String> data = new HashMap<>();
    present()
        .filter(p -> p.data().isIntact() || (p.data().isAbsent() && !p.etcdRunning()))
        .forEach(
            p -> data.put(address(p.peerUrl()), Party.of(p.data().clusterId(), 0, "").cluster()));
    data.put(address(config.peerUrl()), Party.of(cluster, 0, "").cluster());
    // A volume that is kept may run on another machine by now.
    Set<String> gone =
        at.seen().peers().platform().machines().value().orElse(List.of()).stream()
            .filter(m -> m.state() == CloudMachine.State.GONE && !config.spec().keepsVolume())
            .map(CloudMachine::id)
            .collect(Collectors.toSet());
    return new Claimant.Place(
        address(config.peerUrl()), parts.fingerprint(), data, gone, config.spec().healthTimeout());
  }

  private String address(String peerUrl) {
    String site = parts.site();
    return peerUrl.substring(peerUrl.indexOf("://") + 3) + (site.isEmpty() ? "" : " " + site);
  }
}
