package sh.crit.e2d.brain;

import java.util.Map;
import java.util.Set;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.StoreStanding;

/**
 * What a node without a quorum has found out about another cluster that may have replaced its own.
 *
 * @param addresses what runs at the discovered addresses whose node was never reachable
 * @param store which cluster owns the backup store
 * @param sinceNanos the start of the checks: the time when a majority of the members was present,
 *     plus any delay caused by loading e2d's own code
 * @param outranked the clusters whose nodes were present while this node's cluster served as the
 *     store's owner
 * @param startedFirst whether the launcher started etcd before these checks, and etcd has served
 *     only while e2d was loading and for a few seconds more
 */
public record SuccessorSigns(
    Map<HostPort, Occupant> addresses,
    Fact<StoreStanding> store,
    long sinceNanos,
    Set<Long> outranked,
    boolean startedFirst) {
  /**
   * The reason of a node that waits for these signs. The core bundle polls for them only while a
   * decision has this reason.
   */
  public static final String AWAITED =
      "this cluster may have been restored on other nodes while it was off";

  /** Why a node stops an etcd that the launcher has started. */
  public static final String FOUND =
      "other nodes run a restored cluster that may have replaced this one";

  /**
   * The reason of a node that waits for the backup store's owner to answer through the store. Empty
   * nodes query the owner only with this reason or {@code OWNER_LIVES}.
   */
  public static final String OWNER_ASKED = "another cluster may own the backup store";

  /** Why a node waits for the operator after the store's owner has answered. */
  public static final String OWNER_LIVES = "another cluster owns the backup store";

  /**
   * The reason of a node that waits to own the backup store before it starts etcd. The core bundle
   * takes ownership only while a decision has this reason.
   */
  public static final String CLAIMING = "this cluster is taking the backup store over";

  /** The signs of a node that has no store and has not probed any address. */
  public static final SuccessorSigns NONE =
      new SuccessorSigns(
          Map.of(),
          new Fact.Known<>(StoreStanding.VACANT, "configuration", 0),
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
