package sh.crit.e2d.internal.node;

import java.util.List;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

/**
 * Provides {@code e2d doctor} with the advice of the configured {@link DiscoveryProvider}, or with
 * advice about the store. An OSGi service of e2d, which plugins do not implement.
 *
 * <p><b>Threading.</b> Any thread; blocks for seconds. <b>Errors.</b> None: a failure is a finding.
 */
public interface PlatformCheck {
  /** Returns the findings under the name of this node; none if the provider checks nothing. */
  List<Finding> findings(String node);
}
