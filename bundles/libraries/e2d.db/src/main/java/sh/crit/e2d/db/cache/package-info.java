/** Tables in memory. Start with {@link sh.crit.e2d.db.E2dbTable#cache()}. */
@Export
@Version("0.2.0")
package sh.crit.e2d.db.cache;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
