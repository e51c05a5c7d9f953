package sh.crit.e2d.core.internal.operation.member;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.Brain;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.core.internal.engine.step.ClusterChangeLock;
import sh.crit.e2d.core.internal.operation.CurrentCluster;
import sh.crit.e2d.core.internal.operation.restore.RestoreOperation;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.InPlaceRestoreRecord;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.operation.PreparedOperation;

/** The operations that act on this node: pause, resume, leave and bootstrap. */
public final class NodeOperations {
  private final NodeControl control;

  public NodeOperations(NodeControl control) {
    this.control = control;
  }

  public PreparedOperation pause() throws E2dException {
    Optional<Observation> seen = control.lastSeen();
    if (seen.filter(s -> s.state().stance() == Stance.LEFT).isPresent()) {
      throw NodeControl.refused("this node has left its cluster; e2d resume lets it join again");
    }
    boolean running = seen.filter(s -> s.etcd().running()).isPresent();
    return stance(
        Stance.PAUSED,
        "this node changes nothing until e2d resume; etcd "
            + (running ? "keeps running" : "is not running and will not be started"));
  }

  /**
   * Plans to resume a paused node. If the node is already active and waits for an in-place restore
   * that it has accepted, the plan withdraws that acceptance instead. A plan never does both,
   * because an operator who resumes a node may not know of the restore.
   */
  public PreparedOperation resume() throws E2dException {
    Optional<Observation> seen = control.lastSeen();
    if (seen.isPresent() && seen.get().state().stance() == Stance.ACTIVE) {
      Optional<InPlaceRestoreRecord> left = RestoreOperation.inDoubt(seen.get(), control.present());
      if (left.isPresent()) {
        return withdrawRestore(left.get());
      }
    }
    boolean standsBy = seen.flatMap(s -> s.state().inPlaceRestore()).isPresent();
    return stance(
        Stance.ACTIVE,
        "this node is active again"
            + (standsBy ? "; it participates in a pending restore, see e2d status" : ""));
  }

  /**
   * Plans to withdraw this node's acceptance of a proposed restore. Used only if no reachable node
   * has committed to the restore, or can still do so.
   */
  private PreparedOperation withdrawRestore(InPlaceRestoreRecord accepted) {
    List<String> effects =
        List.of(
            "this node stops waiting for the node at "
                + accepted.initiator()
                + ", which was to restore backup "
                + accepted.backup()
                + ". That node is unreachable and must be permanently lost with its disk: if it"
                + " had decided the restore and comes back, later writes may be lost",
            "etcd starts here with its current data as soon as a majority of the members does",
            "if the other nodes have already moved their data aside, the cluster continues with"
                + " this node's data after healthCheckTimeout");
    return new PreparedOperation(
        accepted.mark(),
        effects,
        () -> {
          control.remember(state ->
              state.inPlaceRestore().filter(accepted::equals).isPresent()
                  ? state.withoutOffer()
                  : state);
          return effects;
        },
        true);
  }

  private PreparedOperation stance(Stance stance, String effect) {
    return PreparedOperation.of(
        stance.name(),
        List.of(effect),
        () -> {
          control.remember(state -> state.withStance(stance));
          return List.of(effect);
        });
  }

  public PreparedOperation leave() throws E2dException {
    CurrentCluster cluster = control.cluster();
    Member own =
        cluster
            .own(control.seen())
            .orElseThrow(() ->
                NodeControl.refused("this node is not a member of a cluster, so it cannot leave"));
    requireOwnData(cluster, own);
    cluster.requireNoneLeaving(control.present(), own);
    List<Member> rest = cluster.healthyVotersBut(own);
    long votersAfter = cluster.reading().voters() - (own.learner() ? 0 : 1);
    if (votersAfter == 0) {
      return handOver(cluster, own);
    }
    if (rest.isEmpty() || rest.size() < ClusterSpec.quorum(votersAfter)) {
      throw NodeControl.refused(
          rest.size()
              + " of the other "
              + HumanText.count(votersAfter, "voter answers", "voters answer")
              + ", too few for a quorum without this one; start the others first");
    }
    List<String> effects =
        List.of(
            "this node, member "
                + CurrentCluster.label(own)
                + ", leaves the cluster, which keeps "
                + HumanText.count(votersAfter, "voter")
                + "; "
                + ClusterSpec.tolerance(rest.size(), votersAfter),
            "its data is moved aside and kept",
            "it does not join again until e2d resume");
    return PreparedOperation.of(
        cluster.basis() + HexId.format(own.id()) + effects, effects, () -> leaving(cluster, own));
  }

  /** Plans the leave of the only voter, which first waits for a spare node to join. */
  private PreparedOperation handOver(CurrentCluster cluster, Member own) throws E2dException {
    ClusterSpec spec = control.config().spec();
    if (spec.requiredClusterSize() > 1
        || Brain.spares(spec, control.seen(), control.nanos()).isEmpty()) {
      throw NodeControl.refused(
          "this is the last voter; use bin/stop to stop it and keep its data, or first start another node, which can take over");
    }
    List<String> effects =
        List.of(
            "a spare joins the cluster and takes it over; both machines must run until that is done",
            "then this node, member "
                + CurrentCluster.label(own)
                + ", leaves, and clients must use the new member",
            "its data is moved aside and kept",
            "it does not join again until e2d resume");
    return PreparedOperation.of(
        cluster.basis() + HexId.format(own.id()) + effects, effects, () -> leaving(cluster, own));
  }

  /**
   * Saves the intent to leave. The cluster's lock is held only while saving, and the steps that
   * follow take it again. If another node holds the lock, the operator gets an error that says so.
   */
  private List<String> leaving(CurrentCluster cluster, Member own) throws E2dException {
    return control.change(
        cluster,
        "leave",
        ClusterChangeLock.A_CHANGE,
        lease -> {
          cluster.requireNoneLeaving(control.present(), own);
          cluster.confirmMembers();
          control.remember(state -> state.withStance(Stance.LEFT));
          return List.of("this node is leaving");
        });
  }

  /**
   * Refuses unless the local data belongs to a member of this cluster. With other data, the node
   * could not detect when it has finished leaving.
   */
  private void requireOwnData(CurrentCluster cluster, Member own) throws E2dException {
    DataDescriptor data = NodeControl.data(control.seenWithData());
    if (data.isAbsent()) {
      requireNoOtherHolder(cluster, own);
    }
    boolean foreign = data.isIntact() && data.clusterId() != cluster.reading().clusterId();
    if (foreign || data.state() == DataDescriptor.State.CORRUPT) {
      throw NodeControl.refused(
          "the data here is "
              + (foreign
                  ? "of cluster " + HexId.format(data.clusterId()) + ", not of the running one"
                  : "corrupt")
              + "; use e2d remove "
              + CurrentCluster.label(own)
              + " on another node");
    }
  }

  /** Refuses if the member that is listed at this node's address runs on another node. */
  private void requireNoOtherHolder(CurrentCluster cluster, Member listed) throws E2dException {
    Optional<String> holder =
        Stream.concat(control.present().stream(), control.unresponsive().stream())
            .filter(p -> p.data().isOf(cluster.reading().clusterId(), listed.id()))
            .filter(p -> !p.peerUrl().equals(control.config().peerUrl()))
            .map(p -> "node " + p.name() + " at " + p.gossip() + " has its data")
            .findFirst()
            .or(() ->
                cluster.answers(listed) ? Optional.of("the member answers") : Optional.empty());
    if (holder.isPresent()) {
      throw NodeControl.refused(
          "member "
              + CurrentCluster.label(listed)
              + " is listed at this node's address, but runs on another node: "
              + holder.get()
              + "; use e2d leave there, or e2d remove on a third node");
    }
  }

  /**
   * Plans a bootstrap on a node whose data is permanently lost. If the node was removed from its
   * cluster and a backup may exist, the plan only makes the node forget that cluster. Once the node
   * participates again, there may be enough nodes to restore the backup.
   */
  public PreparedOperation bootstrap() throws E2dException {
    Observation seen = control.seenWithData();
    control.requireNoCluster(seen);
    if (!NodeControl.data(seen).isAbsent()) {
      throw NodeControl.refused("this node has data; bootstrap needs an empty data directory");
    }
    boolean disregards = mayHaveBackup(seen);
    if (seen.state().removedBy() != 0 && disregards) {
      return takePartAgain(seen);
    }
    requireNoData(seen);
    if (!seen.state().heldData() && seen.state().removedBy() == 0 && !disregards) {
      throw NodeControl.refused(
          "this node is not waiting for lost data or for a"
              + " backup; e2d status shows what it waits for");
    }
    List<String> effects = bootstrapEffects(disregards, seen);
    return PreparedOperation.of(
        control.config().instance() + effects,
        effects,
        () -> {
          control.remember(
              state -> state.withHeldData(false).withRemovedBy(0).withStartEmpty(disregards));
          return effects;
        });
  }

  /**
   * Plans to let a removed node participate again. This is as safe as adding a new node, because
   * the node does not bootstrap a cluster while a node with data is reachable.
   */
  private PreparedOperation takePartAgain(Observation seen) {
    String cluster = HexId.format(seen.state().removedBy());
    List<String> effects =
        List.of(
            "cluster "
                + cluster
                + ", which removed this node, is abandoned and must be permanently lost;"
                + " if it is still running, this may cause a split brain",
            "this node participates again when the nodes bootstrap a cluster or restore one from "
                + backupUrl()
                + "; to create a new, empty cluster instead, run the command once more");
    return PreparedOperation.of(
        control.config().instance() + effects,
        effects,
        () -> {
          control.remember(state -> state.withRemovedBy(0));
          return effects;
        });
  }

  private void requireNoData(Observation seen) throws E2dException {
    List<NodeInfo> gone = Brain.gone(control.config().spec(), seen, control.nanos());
    for (PeerSighting sighting : seen.peers().sightings()) {
      NodeInfo peer = sighting.info();
      if (!gone.contains(peer) && (peer.etcdRunning() || !peer.data().isAbsent())) {
        throw NodeControl.refused(
            "node "
                + peer.name()
                + " at "
                + peer.gossip()
                + " holds data; use e2d recover on that"
                + " node to continue with it");
      }
    }
  }

  private List<String> bootstrapEffects(boolean disregards, Observation seen) {
    List<String> effects = new ArrayList<>();
    if (disregards) {
      effects.add(
          "no backup is restored, even if "
              + (backupUrl().isEmpty() ? "other nodes can read one" : backupUrl() + " has one")
              + "; existing backups are kept, and restores use them until you run e2d snapshot --replace-newer");
    }
    if (seen.state().removedBy() != 0) {
      effects.add(
          "cluster "
              + HexId.format(seen.state().removedBy())
              + ", which removed this node, is abandoned; if it is"
              + " still running, this causes a split brain");
    } else if (seen.state().heldData()) {
      effects.add(
          "this node's previous data is abandoned; never start a copy of it that turns up later");
    }
    effects.add(
        "this node may bootstrap a new, empty cluster with the other nodes"
            + " that received this command; run it on each of them");
    return effects;
  }

  /**
   * Whether any node may have a backup. An empty cluster is bootstrapped only if no node can read
   * one.
   */
  private static boolean mayHaveBackup(Observation seen) {
    return Stream.concat(
            Stream.of(seen.backup().value().orElse(BackupState.UNKNOWN)),
            seen.peers().sightings().stream().flatMap(s -> s.info().backup().stream()))
        .anyMatch(b -> b.isUnknown() || b.kind() == BackupState.Kind.HOLDS);
  }

  private String backupUrl() {
    return control.config().stores("or");
  }
}
