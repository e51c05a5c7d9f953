package sh.crit.e2d.api.model;

/** What the platform, such as a cloud provider, has announced for this machine. */
public enum MachineNotice {
  /** Nothing is planned except perhaps a reboot, or the platform does not announce its plans. */
  NONE,
  /** The machine must not serve yet, and may be stopped, as in a warm pool. */
  RESERVE,
  /**
   * The machine will be terminated. The platform may wait until e2d is ready for that, or may shut
   * the machine down cleanly.
   */
  TERMINATION,
  /** The machine will be terminated or stopped within minutes, and the platform does not wait. */
  INTERRUPTION
}
