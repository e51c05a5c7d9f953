package sh.crit.e2d.standby.internal;

/** A mistake that is put into the nodes, to show that the schedules would find it. */
enum SimMutant {
  NONE,
  /** A plan's waiting time is over at once, so the primary has no time to answer. */
  DOES_NOT_WAIT,
  /** A node ignores a heartbeat whose time is more than ten seconds from its own. */
  COMPARES_CLOCKS,
  /** A standby never compacts. */
  KEEPS_ITS_HISTORY,
  /** A plan does not look whether the database is full. */
  OVERLOOKS_A_FULL_DATABASE
}
