package sh.crit.e2d.testkit.sim;

import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.function.LongUnaryOperator;
import sh.crit.e2d.brain.Brain;
import sh.crit.e2d.core.internal.engine.DecisionMaker;
import sh.crit.e2d.internal.etcd.data.DataDirectory;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;

/**
 * Replaces parts of a simulation.
 *
 * @param options the options that a replay needs; empty for the real parts
 * @param decisionMakers creates the decision maker of each machine, counted from 0
 * @param disks wraps the data directory of each machine
 * @param wall the wall clock for a virtual time, before anybody sets it
 * @param flaws mistakes of other parts
 */
public record Variant(
    String options,
    IntFunction<DecisionMaker> decisionMakers,
    BiFunction<EtcdHost, DataDirectory, DataDirectory> disks,
    LongUnaryOperator wall,
    Set<Flaw> flaws) {
  /** The real parts. */
  public static final Variant REAL =
      new Variant("", node -> Brain::decide, (host, disk) -> disk, nanos -> nanos, Set.of());

  /** A mistake that the simulator must detect. */
  public enum Flaw {
    /** An etcd that continues alone drops the end of its log. */
    DROPS_LOG_ENDS,
    /** Nodes do not notice that they run on a copy of another machine. */
    SHARES_NAMES,
    /** After an interruption etcd starts first without asking the other members. */
    STARTS_UNASKED,
    /** The launcher reads the owner's record, but does not compare it. */
    SKIPS_COMPARISON,
    /** The store does not learn of restores. */
    HIDES_RESTORES,
    /** Every cluster with the owner's ID counts as the owner. */
    TRUSTS_CLUSTER_IDS,
    /** An etcd whose node does not run is taken for an empty machine. */
    OVERLOOKS_ETCDS,
    /** The permit to start etcd first is never withdrawn. */
    KEEPS_PERMITS,
    /** A mount point without its disk counts as an empty disk. */
    IGNORES_MOUNTS,
    /** The platform calls stopped machines gone. */
    CALLS_STOPPED_GONE,
    /** The platform never calls a machine gone. */
    PROVES_NOTHING,
    /** The platform does not list stopped machines. */
    HIDES_STOPPED,
    /** The platform ends a machine as soon as it has its notice. */
    WAITS_FOR_NOBODY,
    /** The last members claim to have stored what they have. */
    STORES_NO_REMAINS,
    /** A node that is shut down does not try to leave. */
    IGNORES_SIGTERM
  }

  /** Uses another decision maker on every machine. */
  public static Variant of(String options, DecisionMaker brain) {
    return new Variant(options, node -> brain, REAL.disks, REAL.wall, Set.of());
  }

  /** Uses another data directory on every machine. */
  public static Variant of(
      String options, BiFunction<EtcdHost, DataDirectory, DataDirectory> disks) {
    return new Variant(options, REAL.decisionMakers, disks, REAL.wall, Set.of());
  }

  /** The real parts but for one mistake. */
  public static Variant of(Flaw flaw) {
    return new Variant("", REAL.decisionMakers, REAL.disks, REAL.wall, Set.of(flaw));
  }

  /** Uses another wall clock. */
  public Variant withWall(LongUnaryOperator other) {
    return new Variant(options, decisionMakers, disks, other, flaws);
  }

  boolean has(Flaw flaw) {
    return flaws.contains(flaw);
  }
}
