/** Merges many small chunks into few large ones. */
package sh.crit.e2d.snapshot.internal.incremental.merge;
