package sh.crit.e2d.ownership;

/**
 * The evidence in a backup store that a cluster has been replaced by a restored cluster since its
 * last backup.
 */
public enum RestoreTrace {
  NONE,
  /** A restore was begun. It may have been abandoned, or may have been only a test. */
  BEGUN,
  /**
   * The restored cluster has made a backup. If the original cluster is alive, it responds with a
   * backup of its own.
   */
  BACKED_UP
}
