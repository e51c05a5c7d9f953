/** Services for commands and monitoring: status, members, plans, backups, health. */
@Export
@Version("1.6.0")
package sh.crit.e2d.api.service;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
