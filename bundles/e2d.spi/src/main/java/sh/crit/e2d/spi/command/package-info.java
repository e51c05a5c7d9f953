/** Commands for the shell and the command line, and the layout of their answers. */
@Export
@Version("1.0.0")
package sh.crit.e2d.spi.command;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
