package sh.crit.e2d.web.internal.history;

/**
 * The measurements of this node's etcd at one time. Unknown values are null.
 *
 * @param time the time in epoch milliseconds
 * @param size the size of the database file in bytes
 * @param inUse the size that the file would have after defragmentation
 * @param rate revisions per second since the previous point
 * @param fsync the 99th percentile of the WAL sync time since it was last measured, in milliseconds
 * @param load the client load since it was last measured
 */
public record TimelinePoint(
    long time, Long size, Long inUse, Double rate, Double fsync, ClientLoad load) {}
