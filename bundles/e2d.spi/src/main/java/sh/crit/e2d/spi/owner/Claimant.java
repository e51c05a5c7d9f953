package sh.crit.e2d.spi.owner;

import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * A node that wants to know whose its store is.
 *
 * @param party its cluster, or the nodes with which it would restore one
 */
public record Claimant(Party party, Role role, Intent intent, Place place, Past past) {
  /** What the node has. */
  public enum Role {
    /** No data, and it sees no cluster. */
    EMPTY,
    /** Data, but no quorum. */
    DOWN,
    /** A member of a cluster with a quorum. */
    SERVING
  }

  /** How far the node goes. An owner answers questions in any case. */
  public enum Intent {
    /** It only reads. */
    WATCH,
    /** It asks another owner whether that lives. */
    ASK,
    /** It also takes the store if that is free. */
    CLAIM,
    /** It takes the store, because an operator says so. */
    ORDER
  }

  /**
   * What the node knows of machines.
   *
   * @param address its own, as in {@link Party#machines}
   * @param fingerprint tells its machine from one at that address in another network; may be empty
   * @param present the clusters whose data the present nodes have, by address; empty for no data
   * @param gone the IDs of machines that never return
   * @param patience for how long an owner that has answered must be silent before it is restored
   */
  public record Place(
      String address,
      String fingerprint,
      Map<String, String> present,
      Set<String> gone,
      Duration patience) {
    /** For a node that knows no machines. */
    public static final Place UNKNOWN = new Place("", "", Map.of(), Set.of(), Duration.ZERO);
  }

  /**
   * Where the cluster comes from.
   *
   * @param restored whether it was restored, and has stored no backup here since
   * @param fromHere whether that was from the history of this store
   * @param instead the cluster that it has replaced by an order; or empty
   * @param servedMillis until when it has served without being the undisputed owner; 0 if it was
   *     that owner when it last served
   * @param startedMillis when it started without an answer of the store, if it has not owned that
   *     since; or 0
   */
  public record Past(
      boolean restored, boolean fromHere, String instead, long servedMillis, long startedMillis) {
    /** For a cluster that has nothing to tell. */
    public static final Past NONE = new Past(false, false, "", 0, 0);
  }

  /** The same with another intent. */
  public Claimant with(Intent other) {
    return new Claimant(party, role, other, place, past);
  }

  /** The same with another past. */
  public Claimant with(Past other) {
    return new Claimant(party, role, intent, place, other);
  }
}
