package sh.crit.e2d.internal.snapshot;

/**
 * A restore that is under way on this node.
 *
 * @param backup the backup's ID, or {@code ID@REVISION}; empty during the search for the newest
 *     backup
 * @param to the directory of {@code restore --to}; empty if the cluster itself is restored
 * @param phase the current phase
 * @param phasePercent how much of the phase is done; -1 if that cannot be measured
 * @param percent the estimated share of the whole restore that is done; it never falls
 * @param seconds how long the restore has taken so far
 * @param secondsLeft the estimated remaining time; -1 if unknown
 * @param summary the progress in one line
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
  /** The phases in order. A restore without incremental backups skips CHECKING and APPLYING. */
  public enum Phase {
    /** The incremental backups are read, to find out which revision they reach. */
    CHECKING,
    /** The backup is read from the store, or from another node. */
    DOWNLOADING,
    /** The incremental backups are applied to the full backup. */
    APPLYING,
    /** The data directory is made from the database. */
    CREATING
  }
}
