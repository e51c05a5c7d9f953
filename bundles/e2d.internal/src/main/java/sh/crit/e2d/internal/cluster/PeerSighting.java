package sh.crit.e2d.internal.cluster;

/**
 * The last gossip message from a peer, and when it arrived.
 *
 * @param info the peer's state
 * @param lastSeenNanos when the message was received, on e2d's monotonic clock
 */
public record PeerSighting(NodeInfo info, long lastSeenNanos) {}
