/** The {@code e2db:…} shell commands. Their classes are loaded only when a command is called. */
package sh.crit.e2d.db.service.internal.gogo;
