/**
 * Incremental backups, which hold the changes after a full backup. They are stored in chunks, and
 * the chunks after one full backup form a chain.
 */
package sh.crit.e2d.snapshot.internal.incremental;
