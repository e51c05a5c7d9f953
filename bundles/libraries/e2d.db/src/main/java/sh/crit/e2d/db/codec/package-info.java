/** Conversion of rows to bytes: JSON, or an application's own codec. */
@Export
@Version("0.1.0")
package sh.crit.e2d.db.codec;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
