/**
 * The values that plugins exchange with e2d. A discovery provider returns each peer as a {@link
 * sh.crit.e2d.api.model.HostPort}, and can describe its machine as a {@link
 * sh.crit.e2d.api.model.CloudMachine}. All values are immutable.
 */
@Export
@Version("1.5.0")
package sh.crit.e2d.api.model;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
