/** The contract that all discovery providers are tested against. */
@Export
@Version("1.1.0")
package sh.crit.e2d.contracts.discovery;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
