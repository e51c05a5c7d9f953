/** What core and the bundle for standby clusters need from each other. */
@Export
@Version("0.1.0")
package sh.crit.e2d.spi.standby;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
