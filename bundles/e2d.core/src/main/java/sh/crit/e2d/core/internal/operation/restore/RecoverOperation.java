package sh.crit.e2d.core.internal.operation.restore;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.observe.CompetingNodes;
import sh.crit.e2d.core.internal.operation.CurrentCluster;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.ownership.Ownership;

/**
 * Recovers a cluster from this node's data alone, when the operator knows that the other members
 * are lost.
 */
public final class RecoverOperation {
  private final NodeControl control;
  private final EngineParts parts;

  public RecoverOperation(EngineParts parts, NodeControl control) {
    this.parts = parts;
    this.control = control;
  }

  public PreparedOperation prepare(Operation.Recover operation) throws E2dException {
    String name = control.seen().self().name();
    if (!operation.node().equals(name)) {
      throw NodeControl.refused(
          "this node is " + name + "; run the command on " + operation.node());
    }
    Observation seen = control.seenWithData();
    control.requireNoCluster(seen);
    NodeControl.requireSupportedVersions(control.present());
    if (seen.state().stance() == Stance.PAUSED && seen.etcd().running()) {
      throw NodeControl.refused(
          "this node is paused, so it would not start etcd again if the recovery were refused; use"
              + " e2d resume first");
    }
    DataDescriptor own = usableData(seen);
    Optional<Ownership> taken =
        seen.peers().signs().store().value().filter(s -> s.verdict() == Ownership.Verdict.TAKEN);
    if (taken.isPresent() && !seen.etcd().running()) {
      throw NodeControl.refused(
          taken.get().owner()
              + " has replaced this cluster; to keep the old data, run e2d takeover first");
    }
    requireBest(seen, own);
    List<String> effects = effects(seen, own);
    return PreparedOperation.of(
        own.lastTerm() + "/" + own.index() + effects,
        effects,
        () -> {
          control.perform(
              new Step.GoOnAlone(
                  own.clusterId(), own.lastTerm(), own.index(), control.config().peerUrl()));
          return List.of(
              "etcd was started as the only member of its cluster; e2d status shows when it"
                  + " serves");
        });
  }

  /**
   * Returns a description of the local etcd data.
   *
   * @throws E2dException PRECONDITION_FAILED if etcd cannot run as the only member with that data
   */
  private DataDescriptor usableData(Observation seen) throws E2dException {
    DataDescriptor own =
        seen.etcd().running() && seen.etcd().data().value().isEmpty()
            ? ofUnresponsiveEtcd()
            : NodeControl.data(seen);
    if (!own.isIntact()) {
      throw NodeControl.refused("there is no intact data on this node");
    }
    if (own.members().stream().anyMatch(m -> m.id() == own.memberId() && m.learner())) {
      throw NodeControl.refused(
          "this node's member is a learner, which cannot continue alone; run the command on a"
              + " voter, or restore member/snap/db with etcdutl snapshot restore"
              + " --skip-hash-check");
    }
    return own;
  }

  /**
   * Inspects the data files directly, because an etcd that has started without a quorum does not
   * answer. The term of the last Raft entry is left unknown, as it is for any running etcd.
   */
  private DataDescriptor ofUnresponsiveEtcd() {
    DataDescriptor read = parts.data().inspect();
    return new DataDescriptor(
        read.state(),
        read.clusterId(),
        read.memberId(),
        read.memberName(),
        read.term(),
        0,
        read.index(),
        read.revision(),
        read.members(),
        read.detail());
  }

  /**
   * Refuses if the cluster should be recovered from another node instead. Raft logs can be compared
   * only after the local etcd has stopped, so if it is running, the recovery itself compares them
   * later.
   */
  private void requireBest(Observation seen, DataDescriptor own) throws E2dException {
    Optional<String> rival =
        seen.etcd().running()
            ? CompetingNodes.findBlocker(own, control.config().peerUrl(), control.present())
            : CompetingNodes.fresher(own, control.config().peerUrl(), control.present());
    if (rival.isPresent()) {
      throw NodeControl.refused(rival.get());
    }
  }

  private List<String> effects(Observation seen, DataDescriptor own) throws E2dException {
    List<String> effects = new ArrayList<>();
    unreachableHolders(own).forEach(p -> effects.add(mayBeFresher(p)));
    effects.add(extent(seen, own));
    effects.add("all later writes are lost");
    effects.addAll(parts.restorer().effectsOnClients(List.of()));
    seen.etcd()
        .refusal()
        .map(exit ->
            "etcd refused this data when it last ran, and may refuse it again: " + exit.detail())
        .ifPresent(effects::add);
    own.members().stream()
        .filter(m -> m.id() != own.memberId())
        .map(m ->
            "member "
                + CurrentCluster.label(m)
                + " is abandoned; never start it again with its data:"
                + " move its member directory away first")
        .forEach(effects::add);
    if (seen.etcd().running()) {
      effects.add(
          "the local etcd, which has no quorum, stops first; then its log is compared with"
              + " that of other nodes, and nothing is started if theirs is more recent");
    }
    return effects;
  }

  private static String extent(Observation seen, DataDescriptor own) {
    return "cluster "
        + HexId.format(own.clusterId())
        + " continues with this node's data alone, up to "
        + (seen.etcd().running() ? "the end of its log" : CompetingNodes.entry(own));
  }

  private static String mayBeFresher(NodeInfo peer) {
    return peer.name()
        + ", unreachable now, last reported data ("
        + CompetingNodes.entry(peer.data())
        + ") that may be more recent; writes that only it has are lost";
  }

  /**
   * Lists the unreachable nodes that have this cluster's data, using the newest gossip message from
   * each address. Addresses at which a node is reachable again are left out.
   */
  private List<NodeInfo> unreachableHolders(DataDescriptor own) throws E2dException {
    Map<HostPort, NodeInfo> last = new LinkedHashMap<>();
    for (NodeInfo peer : control.unresponsive()) {
      if (peer.data().isOf(own.clusterId()) && !wasRemoved(peer.data(), own)) {
        last.put(peer.gossip(), peer);
      }
    }
    control.present().forEach(p -> last.remove(p.gossip()));
    last.remove(control.config().gossip());
    return List.copyOf(last.values());
  }

  /**
   * Whether the other node's member was removed from the cluster: this node's data does not list
   * it, and its Raft log is shorter. A new member could be unlisted too, but its log would be
   * longer than this node's.
   */
  private static boolean wasRemoved(DataDescriptor other, DataDescriptor own) {
    return !own.members().isEmpty()
        && other.index() < own.index()
        && own.members().stream().noneMatch(member -> member.id() == other.memberId());
  }
}
