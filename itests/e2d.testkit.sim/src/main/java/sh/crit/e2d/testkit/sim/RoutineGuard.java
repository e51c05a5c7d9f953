package sh.crit.e2d.testkit.sim;

/** Checks that what a platform does as routine costs neither the quorum nor a write. */
final class RoutineGuard {
  private static final long SECOND = 1_000_000_000L;

  /** Enough for an election in which the votes split several times. */
  private static final long ELECTION = 8 * SECOND;

  private final Simulation sim;
  private boolean keepsWrites;
  private boolean keepsQuorum;
  private long ledAt;

  RoutineGuard(Simulation sim) {
    this.sim = sim;
  }

  /** Requires from now on that no recovery or restore loses an acknowledged write. */
  void expectEveryWrite() {
    keepsWrites = true;
  }

  /** Requires from now on that the same cluster serves, but for elections. */
  void expectQuorum() {
    keepsQuorum = true;
  }

  void watch() {
    long now = sim.world().now();
    if (!keepsQuorum || sim.leader().isPresent()) {
      ledAt = now;
    }
    Invariants invariants = sim.invariants();
    invariants.require(20, now - ledAt <= ELECTION, "the cluster has lost its quorum");
    for (ClusterHistory cluster : invariants.clusters().values()) {
      invariants.require(
          20, !keepsWrites || !cluster.hasDroppedWrites(), "acknowledged writes are lost");
    }
    sim.world().after(SECOND / 2, this::watch);
  }
}
