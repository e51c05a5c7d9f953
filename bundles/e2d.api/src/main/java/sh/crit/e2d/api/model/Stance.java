package sh.crit.e2d.api.model;

/** The mode that the operator has set for a node. It is kept across restarts. */
public enum Stance {
  /** The node works normally. */
  ACTIVE,
  /** The node keeps observing, but changes nothing. */
  PAUSED,
  /** The node leaves its cluster and does not join again. */
  LEFT
}
