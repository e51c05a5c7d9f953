/** The format of a chunk, which is one stored incremental backup, and its reader and writer. */
package sh.crit.e2d.snapshot.internal.incremental.chunk;
