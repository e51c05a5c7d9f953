package sh.crit.e2d.web.internal;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdUsers;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.web.internal.monitor.Sources;

/**
 * Determines which client certificates may read all keys in etcd. Thread-safe; may block while etcd
 * is queried.
 *
 * <p>A certificate may read all keys if its etcd user has the role root, or a role that may read
 * the empty prefix. While etcd cannot answer for lack of a quorum, every certificate is denied.
 */
final class KeyReaders {
  private static final Logger LOG = LoggerFactory.getLogger(KeyReaders.class);

  /** How long a result is cached, which limits how often a visitor can cause a query to etcd. */
  static final Duration CACHED = Duration.ofSeconds(10);

  /**
   * The timeout for queries to etcd. It is short, because an open status page reconnects if the
   * node sends nothing for twice this time.
   */
  private static final Duration DEADLINE = Duration.ofSeconds(2);

  private final Sources sources;
  private final LongSupplier nanos;
  private final Map<X509Certificate, Verdict> verdicts = new ConcurrentHashMap<>();

  private record Verdict(boolean reads, long atNanos) {}

  KeyReaders(Sources sources, LongSupplier nanos) {
    this.sources = sources;
    this.nanos = nanos;
  }

  /** Whether the certificate may read all keys; false if etcd does not answer. */
  boolean includes(X509Certificate client) {
    long now = nanos.getAsLong();
    verdicts.values().removeIf(each -> now - each.atNanos() >= CACHED.toNanos());
    return verdicts.computeIfAbsent(client, any -> new Verdict(ask(client), now)).reads();
  }

  private boolean ask(X509Certificate client) {
    Optional<EtcdUsers> users = sources.users();
    Optional<NodeService> nodeService = sources.nodeService();
    try {
      return users.isPresent()
          && nodeService.isPresent()
          && users
              .get()
              .readsAllKeys(nodeService.get().localStatus().clientUrl(), client, DEADLINE);
    } catch (E2dException e) {
      LOG.debug("the roles of a visitor are unknown: {}", e.getMessage());
      return false;
    }
  }
}
