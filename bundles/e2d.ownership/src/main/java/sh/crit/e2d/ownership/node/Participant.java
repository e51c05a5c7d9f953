package sh.crit.e2d.ownership.node;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.ownership.ClusterInstance;

/**
 * The local node, as an input to the protocol that decides which cluster owns the backup store. The
 * store holds a record of its owner, through which nodes also ask the owner whether it is alive.
 *
 * @param instance the node's cluster, or the nodes with which it would restore a cluster
 */
public record Participant(
    ClusterInstance instance, Role role, Intent intent, Place place, Past past) {
  /** Whether the node has data and a quorum. */
  public enum Role {
    /** The node has no data, and sees no cluster. */
    EMPTY,
    /** The node has data, but no quorum. */
    DOWN,
    /** A member of a cluster with a quorum. */
    SERVING
  }

  /**
   * What the node may do about the store's ownership. A node of the owning cluster answers
   * questions regardless of its intent.
   */
  public enum Intent {
    /** The node only reads the owner's record. */
    WATCH,
    /** The node also asks the owner whether it is alive, if that is another cluster. */
    ASK,
    /** The node also claims the store if it is free. */
    CLAIM,
    /** The node takes the store on an operator's command. */
    ORDER,
    /**
     * The node only asks whether its own cluster has a quorum elsewhere. The verdict is TAKEN after
     * an answer, and FREE after a timeout or once the other machines are known to be gone or
     * without data. It is ASKING until then, and VACANT if there is no cluster to ask.
     */
    PROBE
  }

  /** Facts that a node has saved, or has learned from the other members. */
  public enum Mark {
    /**
     * The node's data was moved from another address or machine, and its cluster has not owned the
     * store since.
     */
    MOVED,
    /** Another member knows that the cluster runs on a clone of the owner's data. */
    CLONE,
    /**
     * The node started etcd based only on the owner's record, before it had listed the store's
     * backups.
     */
    UNLISTED
  }

  /**
   * What the node knows about machines.
   *
   * @param address the node's own address, as in {@link ClusterInstance#machines}
   * @param fingerprint distinguishes the node's machine from one at the same address in another
   *     network; may be empty
   * @param present for each reachable node's address, the ID of the cluster whose data it has; an
   *     empty string for no data
   * @param gone the IDs of machines that will never return
   * @param patience how long an owner that has answered before must be unresponsive before its
   *     cluster is restored from a backup
   * @param boot the boot ID of the running kernel; may be empty
   * @param members the fingerprints of all members of the node's cluster, by address; an empty
   *     string where the fingerprint is unknown
   * @param nearby for a node without data, the IDs of the clusters and machines that it has found,
   *     and the discovered addresses that cannot belong to a copy of the network
   * @param stores the digests of the stores that members use instead of this node's; an empty
   *     string for a store that is not known
   */
  public record Place(
      String address,
      String fingerprint,
      Map<String, String> present,
      Set<String> gone,
      Duration patience,
      String boot,
      Map<String, String> members,
      Set<String> nearby,
      Set<String> stores) {
    /** The value for a node that knows no machines, such as a companion. */
    public static final Place UNKNOWN =
        new Place("", "", Map.of(), Set.of(), Duration.ZERO, "", Map.of(), Set.of(), Set.of());

    /**
     * Returns the node's address and fingerprint, which distinguish it from a clone of its disk.
     */
    public HomeMachine.At machine() {
      return HomeMachine.of(address, fingerprint);
    }
  }

  /**
   * How the node's cluster was restored, replaced or started.
   *
   * @param restored whether the cluster was restored, and has stored no backup in this store since
   * @param fromHere whether it was restored from the backups in this store
   * @param instead the cluster that it has replaced on an operator's command; or empty
   * @param chosen for a node without data, the cluster whose backup the operator has chosen
   */
  public record Past(
      boolean restored,
      boolean fromHere,
      String instead,
      OwnerState state,
      EtcdStart start,
      Set<Mark> marks,
      Optional<String> chosen) {
    /** The value for a cluster without a relevant past. */
    public static final Past NONE =
        new Past(
            false,
            false,
            "",
            new OwnerState.Current(),
            new EtcdStart.Confirmed(),
            Set.of(),
            Optional.empty());

    /** Returns a copy with other facts about a restore. */
    public Past withRestore(boolean restored, boolean fromHere, String instead) {
      return new Past(restored, fromHere, instead, state, start, marks, chosen);
    }

    /** Returns a copy with the operator's choice. */
    public Past withChosen(Optional<String> cluster) {
      return new Past(restored, fromHere, instead, state, start, marks, cluster);
    }

    /** Returns a copy with one more mark. */
    public Past with(Mark mark) {
      Set<Mark> all = EnumSet.of(mark);
      all.addAll(marks);
      return new Past(restored, fromHere, instead, state, start, Set.copyOf(all), chosen);
    }
  }

  /** Whether the cluster serves, and each other member is known to use another store than this. */
  public boolean hasLeft(String url) {
    return role == Role.SERVING
        && Collections.disjoint(place.stores(), List.of("", NodeOwnership.digest(url)));
  }

  /** Returns a copy with another intent. */
  public Participant with(Intent other) {
    return new Participant(instance, role, other, place, past);
  }

  /** Returns a copy with another past. */
  public Participant with(Past other) {
    return new Participant(instance, role, intent, place, other);
  }

  /** Returns a copy for another cluster. */
  public Participant with(ClusterInstance other) {
    return new Participant(other, role, intent, place, past);
  }

  public boolean has(Mark mark) {
    return past.marks().contains(mark);
  }

  /**
   * Whether the node knows its machines. A companion does not, so it is identified only by its
   * etcd's cluster ID and history.
   */
  public boolean knowsMachines() {
    return !place.address().isEmpty();
  }

  /**
   * Whether this node has recorded locally that its cluster runs on a clone of the owner's data.
   */
  public boolean isKnownClone() {
    return knowsMachines() && instance.hasLeftTimeline();
  }

  /**
   * Returns this node's cluster as the owner's record would show it. A clone that takes the store
   * stops counting as a clone.
   */
  public ClusterInstance asOwner() {
    return isKnownClone() ? instance.leaving(0) : instance;
  }
}
