/**
 * Adds a command to the command line and the shell.
 *
 * <ol>
 *   <li>Implement {@link sh.crit.e2d.spi.command.Command} in a component, and declare its name,
 *       arguments and flags with {@link sh.crit.e2d.spi.command.CommandSpec}.
 *   <li>Read the validated arguments from the {@link sh.crit.e2d.spi.command.Call}.
 *   <li>Return a {@link sh.crit.e2d.spi.command.CommandResult}, which has a value for JSON and a
 *       function that formats it. {@link sh.crit.e2d.spi.command.TextBuilder} and {@link
 *       sh.crit.e2d.spi.command.TextTable} provide e2d's layout, and {@link
 *       sh.crit.e2d.spi.command.EndlessAnswer} streams results.
 * </ol>
 */
@Export
@Version("1.0.0")
package sh.crit.e2d.spi.command;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
