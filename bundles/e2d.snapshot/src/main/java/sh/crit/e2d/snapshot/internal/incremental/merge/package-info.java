/** Merges many small chunks (incremental backups) into a few large ones. */
package sh.crit.e2d.snapshot.internal.incremental.merge;
