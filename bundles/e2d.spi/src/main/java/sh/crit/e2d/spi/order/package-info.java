/** The plans of an operator's orders, for the bundles of e2d that make them. */
@Export
@Version("0.1.0")
package sh.crit.e2d.spi.order;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
