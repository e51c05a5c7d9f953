/**
 * Lists, selects, copies and expires chains. A chain is the sequence of chunks after one full
 * backup.
 */
package sh.crit.e2d.snapshot.internal.incremental.chain;
