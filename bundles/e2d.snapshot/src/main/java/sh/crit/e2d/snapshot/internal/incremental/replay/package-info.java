/** Finds a point in time in the backups, and replays the incremental backups up to that point. */
package sh.crit.e2d.snapshot.internal.incremental.replay;
