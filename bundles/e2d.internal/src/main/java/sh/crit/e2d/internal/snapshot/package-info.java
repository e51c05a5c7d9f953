/** Backups, and restores from them. */
package sh.crit.e2d.internal.snapshot;
