/**
 * What a plugin can observe. Start at {@link sh.crit.e2d.api.service.Appliance}, the service that
 * reports the node's status, its health and the cluster's members.
 */
@Export
@Version("1.7.0")
package sh.crit.e2d.api.service;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
