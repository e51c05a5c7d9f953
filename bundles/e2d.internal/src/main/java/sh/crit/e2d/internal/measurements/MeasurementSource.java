package sh.crit.e2d.internal.measurements;

import sh.crit.e2d.internal.cluster.Measurements;

/**
 * Measures this node's health in the background.
 *
 * <p><b>Lifecycle.</b> The service is optional; without it, the node's measurements are unknown.
 * <b>Threading.</b> May be called from any thread. <b>Errors.</b> None; a value that cannot be
 * measured is reported as unknown. <b>Cancellation.</b> Not needed.
 */
public interface MeasurementSource {
  /** Returns the latest measurements at once, even while the disk is stalled. */
  Measurements measurements();

  /**
   * Sets a listener that is called after each measurement that finds etcd unresponsive, so that an
   * idle node reacts at once. The listener replaces the previous one, and must not block.
   */
  void onSilence(Runnable listener);
}
