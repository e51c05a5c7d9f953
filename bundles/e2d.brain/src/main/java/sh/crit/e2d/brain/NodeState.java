package sh.crit.e2d.brain;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.BootstrapRecord;
import sh.crit.e2d.internal.cluster.InPlaceRestoreRecord;
import sh.crit.e2d.internal.cluster.Placement;
import sh.crit.e2d.internal.cluster.RecoveryRecord;

/**
 * The state that a node must never forget, and therefore saves on disk.
 *
 * @param name the member name; empty until the node has one
 * @param bootstrap the node's promises, which are its votes for proposals to bootstrap a cluster
 * @param stance whether the operator wants the node to be active, to be paused or to leave
 * @param heldData whether this node has had member data, and has not moved it aside since
 * @param removedBy the ID of the cluster that removed this node and may still exist; 0 for none.
 *     Reset as soon as the node has member data again
 * @param startEmpty whether the operator requested an empty cluster, regardless of what a backup
 *     store holds; reset when a cluster is bootstrapped
 * @param recoveries the cluster's recoveries from quorum loss. A crash may have interrupted some of
 *     them, and some may have excluded this node's data
 * @param inPlaceRestore the request to restore a backup in place, until it is carried out or
 *     withdrawn
 * @param machine the machine for which the member name was generated; empty if the name was not
 *     generated for a machine, or has been used in a cluster
 * @param promisedTo the node that this node has allowed to recover the cluster without the local
 *     data, and that may have done so; empty for none
 * @param placements the machines of the other nodes
 */
public record NodeState(
    String name,
    Stance stance,
    BootstrapRecord bootstrap,
    boolean heldData,
    long removedBy,
    boolean startEmpty,
    List<RecoveryRecord> recoveries,
    Optional<InPlaceRestoreRecord> inPlaceRestore,
    String machine,
    String promisedTo,
    List<Placement> placements) {
  /** A node that has never run. */
  public static final NodeState NEW =
      new NodeState(
          "",
          Stance.ACTIVE,
          BootstrapRecord.NONE,
          false,
          0,
          false,
          List.of(),
          Optional.empty(),
          "",
          "",
          List.of());

  public NodeState {
    recoveries = List.copyOf(recoveries);
    placements = List.copyOf(placements);
  }

  /** Returns a copy with a name that stays with this node, whichever machine it runs on. */
  public NodeState withName(String newName) {
    return withName(newName, "");
  }

  /** Returns a copy with a name that was generated for the given machine. */
  public NodeState withName(String newName, String on) {
    return new NodeState(
        newName,
        stance,
        bootstrap,
        heldData,
        removedBy,
        startEmpty,
        recoveries,
        inPlaceRestore,
        on,
        promisedTo,
        placements);
  }

  /** Returns a copy that adds a promise for this ballot, and is not committed to any ballot. */
  public NodeState withVote(Ballot ballot) {
    List<Ballot> votes = new ArrayList<>(bootstrap.votes());
    votes.add(ballot);
    return new NodeState(
        name,
        stance,
        new BootstrapRecord(votes, false),
        heldData,
        removedBy,
        startEmpty,
        recoveries,
        inPlaceRestore,
        "",
        promisedTo,
        placements);
  }

  public NodeState withCommitted(boolean committed) {
    return new NodeState(
        name,
        stance,
        new BootstrapRecord(bootstrap.votes(), committed),
        heldData,
        removedBy,
        startEmpty,
        recoveries,
        inPlaceRestore,
        machine,
        promisedTo,
        placements);
  }

  public NodeState withHeldData(boolean held) {
    return new NodeState(
        name,
        stance,
        bootstrap,
        held,
        removedBy,
        startEmpty,
        recoveries,
        inPlaceRestore,
        held ? "" : machine,
        promisedTo,
        placements);
  }

  /** Returns a copy with the ID of the cluster that removed this node; 0 for none. */
  public NodeState withRemovedBy(long cluster) {
    return new NodeState(
        name,
        stance,
        bootstrap,
        heldData,
        cluster,
        startEmpty,
        recoveries,
        inPlaceRestore,
        machine,
        promisedTo,
        placements);
  }

  public NodeState withStance(Stance wanted) {
    return new NodeState(
        name,
        wanted,
        bootstrap,
        heldData,
        removedBy,
        startEmpty,
        recoveries,
        inPlaceRestore,
        machine,
        promisedTo,
        placements);
  }

  public NodeState withStartEmpty(boolean wanted) {
    return new NodeState(
        name,
        stance,
        bootstrap,
        heldData,
        removedBy,
        wanted,
        recoveries,
        inPlaceRestore,
        machine,
        promisedTo,
        placements);
  }

  public NodeState withRecoveries(List<RecoveryRecord> known) {
    return new NodeState(
        name,
        stance,
        bootstrap,
        heldData,
        removedBy,
        startEmpty,
        known,
        inPlaceRestore,
        machine,
        promisedTo,
        placements);
  }

  public NodeState withPromisedTo(String node) {
    return new NodeState(
        name,
        stance,
        bootstrap,
        heldData,
        removedBy,
        startEmpty,
        recoveries,
        inPlaceRestore,
        machine,
        node,
        placements);
  }

  /** Returns a copy with the given in-place restore request, or with none. */
  public NodeState withInPlaceRestore(Optional<InPlaceRestoreRecord> order) {
    return new NodeState(
        name,
        stance,
        bootstrap,
        heldData,
        removedBy,
        startEmpty,
        recoveries,
        order,
        machine,
        promisedTo,
        placements);
  }

  /** Returns a copy without any bootstrap promise, for when the promised cluster is abandoned. */
  public NodeState withoutPromises() {
    return new NodeState(
        name,
        stance,
        BootstrapRecord.NONE,
        heldData,
        removedBy,
        startEmpty,
        recoveries,
        inPlaceRestore,
        machine,
        promisedTo,
        placements);
  }

  /**
   * Returns a copy without the in-place restore request, unless this node knows that the final
   * decision to restore has been made.
   */
  public NodeState withoutOffer() {
    return withInPlaceRestore(inPlaceRestore.filter(InPlaceRestoreRecord::decided));
  }

  public NodeState withPlacements(List<Placement> known) {
    return new NodeState(
        name,
        stance,
        bootstrap,
        heldData,
        removedBy,
        startEmpty,
        recoveries,
        inPlaceRestore,
        machine,
        promisedTo,
        known);
  }
}
