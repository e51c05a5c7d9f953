/** Decides which cluster owns the backup store, and which history a backup belongs to. */
package sh.crit.e2d.snapshot.internal.owner;
