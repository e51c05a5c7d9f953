package sh.crit.e2d.internal.cluster;

/** What a store shows of a restore of a cluster since that cluster's own last backup. */
public enum RestoreTrace {
  NONE,
  /** A restore was begun. It may have been given up, or have been a test. */
  BEGUN,
  /** The restored cluster has made a backup. An original that lives answers that with its own. */
  BACKED_UP
}
