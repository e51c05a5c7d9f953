package sh.crit.e2d.gossip.internal.link;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.model.HostPort;

/**
 * Remembers for a few minutes which connections failed because the other node's TLS setup differs
 * from this node's. The number of addresses is limited; the one whose last attempt is the oldest is
 * dropped first. Thread-safe.
 */
public final class MismatchedPeers {
  private static final Logger LOG = LoggerFactory.getLogger(MismatchedPeers.class);
  private static final long MINUTE = Duration.ofMinutes(1).toNanos();
  private static final int MINUTES = 5;
  private static final int MAX_ADDRESSES = 32;
  private static final int MAX_SHOWN = 5;
  private static final long LOG_INTERVAL = Duration.ofSeconds(5).toNanos();

  private final LongSupplier clock;
  private final Map<InetAddress, Entry> incoming = new LinkedHashMap<>();
  private final Map<InetSocketAddress, Entry> outgoing = new LinkedHashMap<>();
  private long loggedNanos;
  private boolean logged;

  /**
   * @param clock nanoseconds of a monotonic clock
   */
  public MismatchedPeers(LongSupplier clock) {
    this.clock = clock;
  }

  /** Returns an instance that logs nothing, because its clock stands at the time of a log line. */
  static MismatchedPeers unlogged() {
    MismatchedPeers quiet = new MismatchedPeers(() -> 0);
    quiet.logged = true;
    return quiet;
  }

  /** The failed connections of one address. */
  private static final class Entry {
    private final TreeMap<Long, Integer> perMinute = new TreeMap<>();
    private SecurityMismatch last;
    private boolean logged;

    private void add(SecurityMismatch how, long minute) {
      last = how;
      perMinute.merge(minute, 1, Integer::sum);
    }

    private int since(long minute) {
      perMinute.headMap(minute).clear();
      return perMinute.values().stream().mapToInt(Integer::intValue).sum();
    }
  }

  /** Records that an incoming connection was rejected. */
  synchronized void rejected(InetAddress from, SecurityMismatch mismatch) {
    Entry entry = add(incoming, from, mismatch);
    log(entry, incoming(from.getHostAddress(), entry));
  }

  /** Records that an outgoing connection has failed. */
  synchronized void failed(InetSocketAddress to, SecurityMismatch mismatch) {
    Entry entry = add(outgoing, to, mismatch);
    log(entry, outgoing(to, mismatch, true));
  }

  /** Forgets the mismatches of an address after a connection from it was accepted. */
  synchronized void accepted(InetAddress from) {
    incoming.remove(from);
  }

  /** Like {@link #accepted}, for an outgoing connection. */
  synchronized void reached(InetSocketAddress to) {
    outgoing.remove(to);
  }

  /**
   * Whether a node that this one has called in the last minutes could be reached only without TLS.
   */
  public synchronized boolean hasPlainPeer() {
    return outgoing.values().stream()
        .filter(entry -> entry.since(minute() - MINUTES + 1) > 0)
        .anyMatch(
            entry -> Security.fallback(entry.last.kind()).equals(Optional.of(Security.Mode.PLAIN)));
  }

  /**
   * Describes the mismatches in one line for the operator; empty if there are none.
   *
   * @param alone whether this node has no peers, so that its own configuration is probably wrong
   */
  public synchronized String problem(boolean alone) {
    long first = minute() - MINUTES + 1;
    incoming.values().removeIf(entry -> entry.since(first) == 0);
    outgoing.values().removeIf(entry -> entry.since(first) == 0);
    List<String> lines = new ArrayList<>();
    Set<InetAddress> shown = new HashSet<>();
    if (alone) {
      addOutgoing(lines, shown, true);
      addIncoming(lines, shown);
    } else {
      addIncoming(lines, shown);
      addOutgoing(lines, shown, false);
    }
    int more = lines.size() - MAX_SHOWN;
    return more > 0
        ? String.join("; ", lines.subList(0, MAX_SHOWN)) + "; and " + more + " more"
        : String.join("; ", lines);
  }

  private void addIncoming(List<String> lines, Set<InetAddress> shown) {
    incoming.forEach((from, entry) -> {
      if (shown.add(from)) {
        lines.add(incoming(from.getHostAddress(), entry));
      }
    });
  }

  /**
   * Adds the outgoing mismatches. All ports of a host are shown, because it may run several nodes.
   */
  private void addOutgoing(List<String> lines, Set<InetAddress> shown, boolean alone) {
    Set<InetAddress> before = Set.copyOf(shown);
    outgoing.forEach((to, entry) -> {
      if (!before.contains(to.getAddress())) {
        shown.add(to.getAddress());
        lines.add(outgoing(to, entry.last, alone));
      }
    });
  }

  private <A> Entry add(Map<A, Entry> entries, A address, SecurityMismatch mismatch) {
    Entry previous = entries.remove(address);
    if (previous == null && entries.size() >= MAX_ADDRESSES) {
      entries.remove(entries.keySet().iterator().next());
    }
    Entry entry = previous == null ? new Entry() : previous;
    entry.add(mismatch, minute());
    entry.since(minute() - MINUTES + 1);
    entries.put(address, entry);
    return entry;
  }

  private long minute() {
    return Math.floorDiv(clock.getAsLong(), MINUTE);
  }

  /** Logs a mismatch at most once per entry, with a minimum interval between log lines. */
  private void log(Entry entry, String line) {
    long now = clock.getAsLong();
    if (!entry.logged && (!logged || now - loggedNanos >= LOG_INTERVAL)) {
      entry.logged = true;
      logged = true;
      loggedNanos = now;
      LOG.warn("{}", line);
    }
  }

  private static String incoming(String from, Entry entry) {
    String why =
        switch (entry.last.kind()) {
          case OTHER_KEY -> "its caKey is different or missing";
          case ONLY_OTHER_HAS_KEY -> "it has a caKey, and this node has none";
          case UNTRUSTED -> entry.last.detail();
          case DISTRUSTED -> "it has a caKey, or does not trust this node's peer certificate";
          case ONLY_THIS_SECURED -> "its gossip has no TLS, and this node requires it";
          case ONLY_OTHER_SECURED -> "its gossip has TLS, and this node has no certificate";
        };
    int count = entry.since(Long.MIN_VALUE);
    return "refused "
        + from
        + " ("
        + why
        + "): "
        + (count == 1 ? "once" : count + " times")
        + " in the last "
        + MINUTES
        + " min";
  }

  static String outgoing(InetSocketAddress to, SecurityMismatch mismatch, boolean alone) {
    String node = new HostPort(to.getAddress().getHostAddress(), to.getPort()).toString();
    return switch (mismatch.kind()) {
      case OTHER_KEY ->
          alone
              ? node + " refuses this node: caKey does not match the cluster's"
              : "no connection to " + node + ": its caKey does not match the cluster's";
      case ONLY_OTHER_HAS_KEY ->
          "no connection to " + node + ": it has a caKey, and this node has none";
      case UNTRUSTED -> "no connection to " + node + ": " + mismatch.detail();
      case DISTRUSTED -> node + " refuses this node's peer certificate; e2d status there says why";
      case ONLY_OTHER_SECURED ->
          node
              + " refuses this node: its gossip has TLS; set tls.caKey or tls.peerCert, as on that node";
      case ONLY_THIS_SECURED ->
          "no connection to "
              + node
              + ": its gossip has no TLS; give it certificates and e2d 2.0.0, or set tls.allowPlaintext here";
    };
  }
}
