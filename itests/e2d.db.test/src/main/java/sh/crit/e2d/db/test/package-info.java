/** A real etcd for tests of programs that use e2db. */
@Export
@Version("0.1.0")
package sh.crit.e2d.db.test;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
