package sh.crit.e2d.internal.cluster;

/**
 * The last message of a peer and its time.
 *
 * @param info the peer's state
 * @param lastSeenNanos when it was received, on e2d's monotonic clock
 */
public record PeerSighting(NodeInfo info, long lastSeenNanos) {}
