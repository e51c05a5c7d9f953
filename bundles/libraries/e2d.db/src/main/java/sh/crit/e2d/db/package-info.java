/**
 * e2db: tables of Java objects in etcd.
 *
 * <p>Start with {@link sh.crit.e2d.db.E2db#connect}.
 */
@Export
@Version("0.3.0")
package sh.crit.e2d.db;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
