/**
 * How a plugin reports a failure. Throw an {@link sh.crit.e2d.api.error.E2dException} whose message
 * tells the operator what has failed and how to fix it. Its {@link sh.crit.e2d.api.error.ErrorCode}
 * tells e2d whether to retry, and sets the exit code of a command.
 */
@Export
@Version("1.0.0")
package sh.crit.e2d.api.error;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
