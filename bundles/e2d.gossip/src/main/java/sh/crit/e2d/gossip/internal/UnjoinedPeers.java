package sh.crit.e2d.gossip.internal;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Selects the addresses that this node sends its state to directly, without being in a group with
 * the nodes there. After a power cycle groups take seconds to find each other, and no etcd starts
 * before a majority of nodes is known. Used by one thread.
 *
 * <p>These messages are as reliable as those within a group: each is dated by its arrival, its
 * sequence number must be above the last one of that instance, and no third node forwards it. Only
 * a queue could delay one: what is sent to a process that is stopped collects in its socket, and
 * would look new when the process continues. So an address gets messages for {@link #PERIOD} after
 * it became known, and after that only while messages arrive from its node; all others are reached
 * through the group.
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
   * The addresses that get a message now.
   *
   * @param known addresses of all possible nodes
   * @param active addresses of nodes whose messages have arrived within {@link #PERIOD}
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
