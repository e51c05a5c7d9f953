package sh.crit.e2d.gossip.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;

/**
 * Keeps the last gossip message of every peer. Thread-safe.
 *
 * <p>An entry stays for {@link #KEPT} after the last message, so that it shows how long a peer has
 * been unreachable.
 */
final class PeerSightings {
  /** How long the entry of an unreachable peer is kept. */
  static final Duration KEPT = Duration.ofHours(1);

  /** The maximum number of entries, which is many times the size of the largest cluster. */
  static final int LIMIT = 128;

  /** How long after a node's restart late messages from its previous e2d process are ignored. */
  private static final Duration RETIRED = Duration.ofSeconds(10);

  private final LongSupplier clock;
  private final Map<Key, Entry> entries = new LinkedHashMap<>();
  private final Map<Key, Long> retired = new LinkedHashMap<>();

  private record Key(String name, String instance) {
    static Key of(NodeInfo info) {
      return new Key(info.name(), info.instance());
    }
  }

  private record Entry(PeerSighting sighting, long sequence, Optional<String> peerName) {}

  /**
   * @param clock nanoseconds of e2d's monotonic clock
   */
  PeerSightings(LongSupplier clock) {
    this.clock = clock;
  }

  /** What a message has changed. */
  enum Effect {
    /** Nothing has changed, because the message is outdated. */
    STALE,
    /** Only the time at which the peer was last seen has changed. */
    RENEWED,
    /** The peer's state has changed. */
    CHANGED,
    /** This is the first message from the peer's current e2d process. */
    NEW
  }

  /** Records a peer's message, unless it is older than the last one. */
  synchronized Effect update(GossipMessage message) {
    NodeInfo info = message.node();
    long sequence = message.sequence();
    long now = clock.getAsLong();
    Key key = Key.of(info);
    Entry previous = entries.get(key);
    if (previous != null && sequence <= previous.sequence()) {
      return Effect.STALE;
    }
    if (previous == null) {
      if (isRetired(key, now)) {
        return Effect.STALE;
      }
      retireOthersAt(info, now);
      freeUpSpace();
    }
    entries.put(key, new Entry(new PeerSighting(info, now), sequence, message.peerName()));
    if (previous == null) {
      return Effect.NEW;
    }
    return previous.sighting().info().equals(info) ? Effect.RENEWED : Effect.CHANGED;
  }

  /** Removes peers that have been unreachable for too long; returns whether there were any. */
  synchronized boolean expire() {
    long now = clock.getAsLong();
    retired.values().removeIf(since -> now - since > RETIRED.toNanos());
    return entries
        .values()
        .removeIf(entry -> now - entry.sighting().lastSeenNanos() > KEPT.toNanos());
  }

  synchronized List<PeerSighting> list() {
    List<PeerSighting> all = new ArrayList<>(entries.size());
    entries.values().forEach(entry -> all.add(entry.sighting()));
    return List.copyOf(all);
  }

  /** Returns the common name of each peer's certificate, by peer URL. */
  synchronized Map<String, String> peerNames() {
    Map<String, String> names = new HashMap<>();
    entries
        .values()
        .forEach(entry ->
            entry.peerName().ifPresent(name -> names.put(entry.sighting().info().peerUrl(), name)));
    return names;
  }

  /** Removes the entries of these peers, until their next message. */
  synchronized void forget(Predicate<NodeInfo> peers) {
    entries.values().removeIf(entry -> peers.test(entry.sighting().info()));
  }

  private boolean isRetired(Key key, long now) {
    Long since = retired.get(key);
    return since != null && now - since <= RETIRED.toNanos();
  }

  /**
   * Removes the entries of earlier e2d processes at this gossip address, and ignores their messages
   * for a while. An address belongs to only one node.
   */
  private void retireOthersAt(NodeInfo info, long now) {
    Iterator<Map.Entry<Key, Entry>> all = entries.entrySet().iterator();
    while (all.hasNext()) {
      Map.Entry<Key, Entry> other = all.next();
      if (other.getValue().sighting().info().gossip().equals(info.gossip())) {
        retired.put(other.getKey(), now);
        all.remove();
      }
    }
  }

  private void freeUpSpace() {
    if (entries.size() >= LIMIT) {
      long now = clock.getAsLong();
      entries.entrySet().stream()
          .max(Comparator.comparingLong(e -> now - e.getValue().sighting().lastSeenNanos()))
          .ifPresent(oldest -> entries.remove(oldest.getKey()));
    }
  }
}
