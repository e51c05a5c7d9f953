/** Writes and reads the audit log. */
package sh.crit.e2d.launcher.internal.audit;
