/** Finds a point in time in the chains, and applies the changes up to it. */
package sh.crit.e2d.snapshot.internal.incremental.replay;
