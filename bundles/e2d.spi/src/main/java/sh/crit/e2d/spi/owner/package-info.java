/** Which cluster owns a backup store, for e2d's own bundles. */
@Export
@Version("0.2.0")
package sh.crit.e2d.spi.owner;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
