package sh.crit.e2d.api.model;

/** What the platform has announced for this machine. */
public enum MachineNotice {
  /** Nothing is planned, or the platform does not announce it. A reboot does not count. */
  NONE,
  /** The machine must not serve yet, and may be stopped, as in a warm pool. */
  RESERVE,
  /**
   * The machine will be terminated. The platform may wait for the node, or shut the machine down
   * cleanly.
   */
  TERMINATION,
  /** The machine will be terminated or stopped within minutes, and the platform does not wait. */
  INTERRUPTION
}
