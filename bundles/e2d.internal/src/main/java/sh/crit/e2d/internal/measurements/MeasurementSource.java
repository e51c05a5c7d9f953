package sh.crit.e2d.internal.measurements;

import sh.crit.e2d.internal.cluster.Measurements;

/**
 * Measures this node in the background.
 *
 * <p><b>Lifecycle.</b> Optional: without it, the node's measurements are unknown. <b>Threading.</b>
 * Any thread. <b>Errors.</b> None; what cannot be measured is unknown. <b>Cancellation.</b> Not
 * needed.
 */
public interface MeasurementSource {
  /** The latest figures. Returns at once, also while the disk is stalled. */
  Measurements measurements();

  /**
   * Calls back after each measurement that finds etcd unresponsive, so that an idle node reacts at
   * once. The listener replaces the previous one, and must not block.
   */
  void onSilence(Runnable listener);
}
