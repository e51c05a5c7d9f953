package sh.crit.e2d.web.internal.history;

/**
 * The measurements of this node's etcd at one time. Unknown values are null.
 *
 * @param time in milliseconds since 1970
 * @param size bytes of the database file
 * @param inUse the bytes that defragmentation would leave
 * @param rate revisions per second since the previous point
 * @param fsync 99th percentile of the time to sync its log since then, in milliseconds
 * @param load the client load since it was last measured
 */
public record TimelinePoint(
    long time, Long size, Long inUse, Double rate, Double fsync, ClientLoad load) {}
