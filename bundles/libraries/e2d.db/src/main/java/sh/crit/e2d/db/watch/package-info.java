/** Changes of rows as they happen. Start with {@link sh.crit.e2d.db.Query#watch()}. */
@Export
@Version("0.1.0")
package sh.crit.e2d.db.watch;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
