package sh.crit.e2d.internal.snapshot;

/**
 * A restore that is under way on this node.
 *
 * @param backup its ID, or {@code ID@REVISION}; empty while the newest state is being looked for
 * @param to the directory of {@code restore --to}; empty if it is restored for the cluster
 * @param phase what is being done
 * @param phasePercent how much of that is done; -1 if it cannot be measured
 * @param percent the estimated share of the whole restore that is done; it never falls
 * @param seconds how long it has taken so far
 * @param secondsLeft the estimated time until its end; -1 if that is not known
 * @param summary all that in one line
 */
public record RestoreView(
    String backup,
    String to,
    Phase phase,
    int phasePercent,
    int percent,
    long seconds,
    long secondsLeft,
    String summary) {
  /** The phases in their order. A restore without changes has neither the first nor the third. */
  public enum Phase {
    /** The stored changes are read, to find out how far they lead. */
    CHECKING,
    /** The backup is read from the store, or from another node. */
    DOWNLOADING,
    /** The changes are applied to the backup. */
    APPLYING,
    /** The data directory is made from the database. */
    CREATING
  }
}
