package sh.crit.e2d.gossip.internal.link;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * Decides how a node's gossip connections are secured. While a cluster changes from one mode to
 * another, a node accepts several, and finds the mode of each peer by trying them. Thread-safe.
 */
public final class Security {
  /**
   * How long a peer is contacted in the mode that it needed. Then the preferred mode is tried
   * again, because the peer may have changed.
   */
  private static final Duration FALLBACK_PERIOD = Duration.ofSeconds(20);

  private final Optional<SSLContext> caKey;
  private final Optional<PeerIdentity> peerCert;
  private final BooleanSupplier plaintext;
  private final LongSupplier clock;
  private final Map<InetSocketAddress, Fallback> fallbacks = new ConcurrentHashMap<>();

  /** The ways to secure a connection, the preferred one first. */
  enum Mode {
    CA_KEY,
    PEER_CERT,
    PLAIN
  }

  private record Fallback(Mode mode, long sinceNanos) {}

  /**
   * Creates the rules of a node. Without either kind of TLS, its gossip is plain.
   *
   * @param caKey the context for mutual TLS with keys that are derived from the CA key
   * @param peerCert mutual TLS with the peer certificate
   * @param plaintext whether nodes without TLS are accepted as well at the moment
   * @param clock a monotonic clock, in nanoseconds
   */
  public Security(
      Optional<SSLContext> caKey,
      Optional<PeerIdentity> peerCert,
      BooleanSupplier plaintext,
      LongSupplier clock) {
    this.caKey = caKey;
    this.peerCert = peerCert;
    this.plaintext = plaintext;
    this.clock = clock;
  }

  boolean accepts(Mode mode) {
    return switch (mode) {
      case CA_KEY -> caKey.isPresent();
      case PEER_CERT -> peerCert.isPresent();
      case PLAIN -> (caKey.isEmpty() && peerCert.isEmpty()) || plaintext.getAsBoolean();
    };
  }

  Mode preferred() {
    return Stream.of(Mode.values()).filter(this::accepts).findFirst().orElseThrow();
  }

  /** Returns the context for one connection in a mode with TLS. */
  SSLContext context(Mode mode, InetAddress other) throws IOException {
    return mode == Mode.CA_KEY ? caKey.orElseThrow() : peerCert.orElseThrow().context(other);
  }

  /** Returns the mode for the next connection to a node. */
  Mode towards(InetSocketAddress node) {
    return Optional.ofNullable(fallbacks.get(node))
        .filter(last -> clock.getAsLong() - last.sinceNanos() < FALLBACK_PERIOD.toNanos())
        .map(Fallback::mode)
        .filter(this::accepts)
        .orElseGet(this::preferred);
  }

  /** Returns the mode to try after a mismatch; empty for the preferred one. */
  static Optional<Mode> fallback(SecurityMismatch.Kind kind) {
    return switch (kind) {
      case ONLY_OTHER_SECURED, ONLY_OTHER_HAS_KEY -> Optional.empty();
      case OTHER_KEY -> Optional.of(Mode.PEER_CERT);
      // Certificates that etcd accepts must not cut off a node that has had plain gossip.
      case ONLY_THIS_SECURED, UNTRUSTED, DISTRUSTED -> Optional.of(Mode.PLAIN);
    };
  }

  /**
   * Records that a connection to a node has failed because that node is secured differently.
   *
   * @return whether such a failure is expected while the cluster changes, and so is no problem
   */
  boolean learn(InetSocketAddress node, Mode tried, SecurityMismatch.Kind kind) {
    Mode next = fallback(kind).orElseGet(this::preferred);
    if (!accepts(next) || next == tried) {
      fallbacks.remove(node);
      return false;
    }
    fallbacks.put(node, new Fallback(next, clock.getAsLong()));
    return tried != Mode.PEER_CERT || kind == SecurityMismatch.Kind.ONLY_THIS_SECURED;
  }
}
