/** Measurements that tell a sick member from a healthy one. */
@Export
@Version("1.0.0")
package sh.crit.e2d.spi.vitals;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
