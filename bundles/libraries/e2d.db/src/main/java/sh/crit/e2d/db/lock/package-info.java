/** Named locks and elections. Start with {@link sh.crit.e2d.db.E2db#locks()}. */
@Export
@Version("0.1.0")
package sh.crit.e2d.db.lock;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
