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
 * @param sinceNanos when the node began to check, which is when a majority of the members was
 *     present, plus the time for which loading its own code delayed the checks
 * @param outranked the clusters whose nodes were present while this node's cluster served as the
 *     store's owner
 * @param startedFirst whether the launcher started etcd before any of this was known, and etcd has
 *     served only while the node loaded and for a few seconds more
 */
public record SuccessorSigns(
    Map<HostPort, Occupant> addresses,
    Fact<StoreStanding> store,
    long sinceNanos,
    Set<Long> outranked,
    boolean startedFirst) {
  /**
   * Why a node waits for these signs. Core polls for them only while a decision has this reason.
   */
  public static final String AWAITED =
      "this cluster may have been restored on other nodes while it was off";

  /** Why a node stops an etcd that the launcher has started. */
  public static final String FOUND =
      "other nodes run a restored cluster that may have replaced this one";

  /**
   * Why a node waits for an answer through the store. Empty nodes query the store's owner only with
   * this reason or {@code OWNER_LIVES}.
   */
  public static final String OWNER_ASKED = "another cluster may own the backup store";

  /** Why a node waits for the operator after the store's owner has answered. */
  public static final String OWNER_LIVES = "another cluster owns the backup store";

  /** Why a node waits right before it starts etcd. Core claims the store only with this reason. */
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
