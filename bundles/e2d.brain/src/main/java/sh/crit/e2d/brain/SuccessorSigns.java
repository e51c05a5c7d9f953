package sh.crit.e2d.brain;

import java.util.Map;
import java.util.Set;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.ownership.Ownership;

/**
 * What a node without a quorum has found out about a successor: another cluster that may have
 * replaced its own.
 *
 * @param addresses what runs at each discovered address at which no node was ever reachable
 * @param store which cluster owns the backup store
 * @param sinceNanos when the search for a successor began, which is when a majority of the members
 *     was reachable; any time spent loading e2d's own code is added
 * @param servedBeside the IDs of other clusters whose nodes were reachable while this node's
 *     cluster was serving and owned the store
 * @param startedFirst whether e2d's launcher started etcd before this search, and etcd has since
 *     served at most while e2d was loading and for a few seconds more
 */
public record SuccessorSigns(
    Map<HostPort, Occupant> addresses,
    Fact<Ownership> store,
    long sinceNanos,
    Set<Long> servedBeside,
    boolean startedFirst) {

  /** The signs of a node that has no store and has not probed any address. */
  public static final SuccessorSigns NONE =
      new SuccessorSigns(
          Map.of(),
          new Fact.Known<>(Ownership.VACANT, "configuration", 0),
          Long.MIN_VALUE,
          Set.of(),
          false);

  /** What runs at an address. */
  public enum Occupant {
    /** The ports for gossip and for etcd's peers both refuse connections. */
    NOTHING,
    /** The etcd peer port responds. */
    ETCD,
    /** Only the port for gossip accepts connections. */
    NODE,
    UNKNOWN
  }

  /** Returns what runs at a discovered address. */
  public Occupant at(HostPort address) {
    return addresses.getOrDefault(address, Occupant.UNKNOWN);
  }
}
