package sh.crit.e2d.gossip.internal.link;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLContext;

/**
 * Decides whether a node's gossip connections use TLS. During a rolling change to TLS, nodes that
 * already have their key also accept nodes that have none yet. Thread-safe.
 */
public final class Security {
  /**
   * How long a peer without TLS is contacted in plaintext. Then TLS is tried again, because the
   * peer may have received its key.
   */
  private static final Duration PLAIN_PERIOD = Duration.ofSeconds(20);

  private final Optional<SSLContext> tls;
  private final boolean plaintext;
  private final LongSupplier clock;
  private final Map<InetSocketAddress, Long> plain = new ConcurrentHashMap<>();

  /**
   * @param tls the context for mutual TLS; empty if gossip is not secured
   * @param plaintext whether nodes without TLS are accepted as well
   * @param clock a monotonic clock, in nanoseconds
   */
  public Security(Optional<SSLContext> tls, boolean plaintext, LongSupplier clock) {
    this.tls = tls;
    this.clock = clock;
    this.plaintext = plaintext;
  }

  /** This node's own TLS context; empty if it has none. */
  Optional<SSLContext> tls() {
    return tls;
  }

  /** Whether connections without TLS are accepted. */
  boolean acceptsPlain() {
    return tls.isEmpty() || plaintext;
  }

  /** The TLS context for a connection to a node; empty if the node had no TLS recently. */
  Optional<SSLContext> towards(InetSocketAddress node) {
    Long plainSince = plain.get(node);
    boolean recently =
        plainSince != null && clock.getAsLong() - plainSince < PLAIN_PERIOD.toNanos();
    return recently ? Optional.empty() : tls;
  }

  /**
   * Records that a node is secured differently.
   *
   * @return whether the next connection to the node will be secured as the node expects
   */
  boolean learn(InetSocketAddress node, SecurityMismatch.Kind kind) {
    if (kind == SecurityMismatch.Kind.ONLY_THIS_SECURED && plaintext) {
      plain.put(node, clock.getAsLong());
      return true;
    }
    return kind == SecurityMismatch.Kind.ONLY_OTHER_SECURED && plain.remove(node) != null;
  }
}
