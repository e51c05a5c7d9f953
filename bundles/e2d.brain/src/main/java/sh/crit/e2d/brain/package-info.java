/**
 * Decides what a node does next, given what it has observed. The code uses no I/O, clock, thread,
 * randomness or logger, so thousands of test cases run per second, and a plan can be shown without
 * carrying it out.
 */
@Export
@Version("2.1.0")
package sh.crit.e2d.brain;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
