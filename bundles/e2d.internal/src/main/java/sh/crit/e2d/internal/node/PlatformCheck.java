package sh.crit.e2d.internal.node;

import java.util.List;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

/**
 * Provides {@code e2d doctor} with findings from the configured {@link DiscoveryProvider}, or about
 * the backup store, the certificates or the peer port. An OSGi service of e2d, which plugins do not
 * implement.
 *
 * <p><b>Threading.</b> May be called from any thread; blocks for seconds. <b>Errors.</b> None: a
 * failure is returned as a finding.
 */
public interface PlatformCheck {
  /**
   * Returns the findings, labelled with the given node name; empty if there is nothing to check.
   */
  List<Finding> findings(String node);
}
