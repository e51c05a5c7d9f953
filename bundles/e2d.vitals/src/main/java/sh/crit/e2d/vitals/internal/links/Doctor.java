package sh.crit.e2d.vitals.internal.links;

import sh.crit.e2d.api.service.DoctorView;

/**
 * Checks the machines of a cluster and the network between them. An OSGi service, registered while
 * e2d.vitals is active.
 *
 * <p>May be called from any thread. A node that does not answer causes a finding, not an exception.
 */
public interface Doctor {
  /**
   * Makes all nodes check themselves concurrently, which takes seconds. This node's findings are
   * listed first.
   */
  DoctorView examine();
}
