package sh.crit.e2d.gossip.internal;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Selects the addresses to which this node sends its state directly, without sharing a JGroups
 * group with the nodes there. This speeds up the start after a power cycle: groups take seconds to
 * find each other, and no etcd starts before a majority of nodes is known. Used by one thread.
 *
 * <p>Direct messages are as trustworthy as those within a group: each is timestamped on arrival,
 * its sequence number must exceed the sender's previous one, and no third node forwards it. The
 * only risk is a suspended receiver: messages collect in its socket, and would look new when it
 * resumes. So an address gets messages for {@link #PERIOD} after it became known, and after that
 * only while messages arrive from its node. All other nodes are reached through the group.
 */
final class UnjoinedPeers {
  static final Duration PERIOD = Duration.ofSeconds(10);

  private final LongSupplier clock;
  private final Map<InetSocketAddress, Long> knownSince = new HashMap<>();

  /**
   * @param clock nanoseconds of e2d's monotonic clock
   */
  UnjoinedPeers(LongSupplier clock) {
    this.clock = clock;
  }

  /**
   * Restarts the period of every address. Called when this node starts to listen, because no peer
   * has received anything yet.
   */
  void reset() {
    knownSince.clear();
  }

  /**
   * Returns the addresses to send a message to now.
   *
   * @param known the addresses of all possible nodes
   * @param active the addresses of nodes whose messages have arrived within {@link #PERIOD}
   */
  List<InetSocketAddress> select(Set<InetSocketAddress> known, Set<InetSocketAddress> active) {
    long now = clock.getAsLong();
    knownSince.keySet().retainAll(known);
    return known.stream()
        .filter(address -> {
          long since = knownSince.computeIfAbsent(address, unknown -> now);
          return now - since < PERIOD.toNanos() || active.contains(address);
        })
        .toList();
  }
}
