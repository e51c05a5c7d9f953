/** Backups for restoring a cluster. */
@Export
@Version("0.6.0")
package sh.crit.e2d.spi.snapshot;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
