/** The pods in which nodes run, for the bundle of e2d that talks to Kubernetes. */
@Export
@Version("0.1.0")
package sh.crit.e2d.spi.pods;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
