package sh.crit.e2d.brain;

import java.util.Map;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.RestoreTrace;

/**
 * What a member that was switched off has found out about a cluster that may have replaced its own.
 *
 * @param addresses of those that discovery names and whose node was never heard
 * @param restored whether the store says that the cluster was restored
 * @param sinceNanos when the node began to look, which is when a majority of the members was there
 */
public record SuccessorSigns(
    Map<HostPort, Occupant> addresses, Fact<RestoreTrace> restored, long sinceNanos) {
  /**
   * Why a node waits for these signs. Core polls for them only while a decision has this reason.
   */
  public static final String AWAITED =
      "this cluster may have been restored on other nodes while it was off";

  /** For a node without a store, which has not asked any address. */
  public static final SuccessorSigns NONE =
      new SuccessorSigns(
          Map.of(), new Fact.Known<>(RestoreTrace.NONE, "configuration", 0), Long.MIN_VALUE);

  /** What runs at an address. */
  public enum Occupant {
    /** The ports for gossip and for etcd's peers both refuse connections. */
    NOTHING,
    /** The port for etcd's peers reacts. */
    ETCD,
    UNKNOWN
  }

  /** Returns what runs at an address that discovery names. */
  public Occupant at(HostPort address) {
    return addresses.getOrDefault(address, Occupant.UNKNOWN);
  }
}
