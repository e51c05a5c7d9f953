package sh.crit.e2d.internal.owner;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/**
 * A node that wants to know which cluster owns its backup store.
 *
 * @param party its cluster, or the nodes with which it would restore one
 */
public record Claimant(Party party, Role role, Intent intent, Place place, Past past) {
  /** Whether the node has data and a quorum. */
  public enum Role {
    /** No data, and it sees no cluster. */
    EMPTY,
    /** Data, but no quorum. */
    DOWN,
    /** A member of a cluster with a quorum. */
    SERVING
  }

  /**
   * What the node may do about the store's ownership. An owner answers questions with any intent.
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
     * an answer, FREE after a timeout or once the other machines are known to be gone or empty,
     * ASKING until then, and VACANT if there is no cluster to ask.
     */
    PROBE
  }

  /** Facts that a node has saved, or has learned from the other members. */
  public enum Mark {
    /**
     * The node's data was moved from another address or machine, and has not owned the store since.
     */
    MOVED,
    /** Another member knows that the cluster runs on a copy of the owner's data. */
    COPY,
    /** The node started etcd based only on the owner's record, before the backups were listed. */
    UNLISTED,
    /** The node has saved that another cluster has replaced its own. */
    REPLACED,
    /**
     * A check of a directory has allowed the node's start, but the real store may have been mounted
     * there since.
     */
    CHECKED
  }

  /**
   * What the node knows about machines.
   *
   * @param address its own, as in {@link Party#machines}
   * @param fingerprint distinguishes its machine from one at the same address in another network;
   *     may be empty
   * @param present the cluster whose data each present node has, by address; empty for no data
   * @param gone the IDs of machines that will never return
   * @param patience how long an owner that has answered before must be unresponsive before its
   *     cluster is restored from a backup
   * @param boot identifies the running kernel; may be empty
   * @param members the fingerprints of its cluster's members by address, including its own; an
   *     empty text where the fingerprint is not known
   */
  public record Place(
      String address,
      String fingerprint,
      Map<String, String> present,
      Set<String> gone,
      Duration patience,
      String boot,
      Map<String, String> members) {
    /** For a node that knows no machines, such as a companion. */
    public static final Place UNKNOWN =
        new Place("", "", Map.of(), Set.of(), Duration.ZERO, "", Map.of());
  }

  /**
   * Where the cluster comes from.
   *
   * @param restored whether it was restored, and has stored no backup in this store since
   * @param fromHere whether it was restored from the history of this store
   * @param instead the cluster that it has replaced on an operator's command; or empty
   * @param servedMillis {@link Long#MAX_VALUE} if it was replaced while it served. Other values
   *     mean nothing, because the clocks of two sites cannot be compared
   * @param startedMillis when it started without an answer from the store, if it has not owned the
   *     store since; or 0. With {@link Mark#CHECKED}, when it last started
   */
  public record Past(
      boolean restored,
      boolean fromHere,
      String instead,
      long servedMillis,
      long startedMillis,
      Set<Mark> marks) {
    /** For a cluster without a relevant past. */
    public static final Past NONE = new Past(false, false, "", 0, 0, Set.of());

    /** Returns a copy with other facts about a restore. */
    public Past withRestore(boolean restored, boolean fromHere, String instead) {
      return new Past(restored, fromHere, instead, servedMillis, startedMillis, marks);
    }

    /** Returns a copy with one more mark. */
    public Past with(Mark mark) {
      Set<Mark> all = EnumSet.of(mark);
      all.addAll(marks);
      return new Past(restored, fromHere, instead, servedMillis, startedMillis, Set.copyOf(all));
    }
  }

  /** Returns a copy with another intent. */
  public Claimant with(Intent other) {
    return new Claimant(party, role, other, place, past);
  }

  /** Returns a copy with another past. */
  public Claimant with(Past other) {
    return new Claimant(party, role, intent, place, other);
  }

  /** Returns a copy for another cluster. */
  public Claimant with(Party other) {
    return new Claimant(other, role, intent, place, past);
  }

  /** Returns a copy with another role. */
  public Claimant with(Role other) {
    return new Claimant(party, other, intent, place, past);
  }

  boolean has(Mark mark) {
    return past.marks().contains(mark);
  }

  /** False for a companion, which is identified only by its etcd's cluster ID and history. */
  boolean knowsMachines() {
    return !place.address().isEmpty();
  }

  /** Whether this node has saved that its cluster runs on a copy of the owner's data. */
  boolean isKnownCopy() {
    return knowsMachines() && party.leftTimeline() != 0;
  }

  /**
   * Returns the cluster as the owner's record will show it after it takes the store, when it stops
   * counting as a copy.
   */
  Party asOwner() {
    return isKnownCopy() ? party.leaving(0) : party;
  }
}
