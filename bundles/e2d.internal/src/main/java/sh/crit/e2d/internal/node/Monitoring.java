package sh.crit.e2d.internal.node;

import java.util.List;
import sh.crit.e2d.api.error.E2dException;

/**
 * The status page and the alerts of this node. An OSGi service, registered while e2d.web is active.
 *
 * <p>Threading: any thread.
 */
public interface Monitoring {
  /**
   * Returns the addresses of the status page.
   *
   * @throws E2dException PRECONDITION_FAILED if the page is not served
   */
  PageView page() throws E2dException;

  /**
   * Sends a test alert to each receiver; blocks until they have answered.
   *
   * @throws E2dException PRECONDITION_FAILED if no receiver is configured
   */
  List<DeliveryView> testAlert() throws E2dException;

  /** The metrics of this node in Prometheus' text format, whether or not they are served. */
  String metrics();
}
