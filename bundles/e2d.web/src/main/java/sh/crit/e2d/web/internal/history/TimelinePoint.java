package sh.crit.e2d.web.internal.history;

/**
 * The figures of this node's etcd at one time. What is not known is null.
 *
 * @param time in milliseconds since 1970
 * @param size bytes of the database file
 * @param inUse what defragmentation would leave of it
 * @param rate revisions a second since the point before
 * @param fsync 99th percentile of the time to sync its log since then, in milliseconds
 * @param load what its clients have asked since it was last measured
 */
public record TimelinePoint(
    long time, Long size, Long inUse, Double rate, Double fsync, ClientLoad load) {}
