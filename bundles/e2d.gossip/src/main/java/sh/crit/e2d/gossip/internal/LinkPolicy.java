package sh.crit.e2d.gossip.internal;

import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.LongSupplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.gossip.internal.link.PeerIdentity;
import sh.crit.e2d.gossip.internal.link.Security;
import sh.crit.e2d.internal.gossip.PeerCertificates;
import sh.crit.e2d.transport.tls.CertificateNames;

/** Knows which connections a node's gossip accepts at the moment. Thread-safe. */
final class LinkPolicy {
  /** How often the node's own certificate is checked, which takes a few signatures. */
  private static final Duration REVIEW = Duration.ofSeconds(10);

  private final GossipSettings settings;
  private final GossipCredentials caKey;
  private final Optional<PeerIdentity> identity;
  private final LongSupplier clock;
  private volatile boolean plain;
  private volatile boolean secured;
  private volatile Optional<String> peerName;
  private volatile String problem = "";
  private volatile long dueNanos;

  LinkPolicy(GossipSettings settings, GossipCredentials caKey, LongSupplier clock) {
    this.settings = settings;
    this.caKey = caKey;
    this.clock = clock;
    this.identity =
        settings
            .peerCert()
            .filter(any -> settings.usesPeerCert())
            .map(files -> new PeerIdentity(files, InstantSource.system()));
    this.plain = settings.plaintext();
    this.secured = !plain && (settings.caKey().isPresent() || identity.isPresent());
    this.peerName = Optional.empty();
    this.dueNanos = clock.getAsLong();
  }

  /**
   * Returns the rules for the next attempt to join the group.
   *
   * @throws E2dException as {@link GossipCredentials#load}
   */
  Security load() throws E2dException {
    return new Security(caKey.load(), identity, () -> plain, System::nanoTime);
  }

  /** Whether an open connection may rest on a key or certificate that is no longer trusted. */
  boolean isWithdrawn() {
    return caKey.isWithdrawn() || identity.filter(PeerIdentity::takeRevoked).isPresent();
  }

  /** Whether every open connection is authenticated and encrypted. */
  boolean isSecured() {
    return secured;
  }

  /** Starts to accept plain connections on a node that has TLS. */
  void admitPlain() {
    secured = false;
    plain = true;
  }

  /**
   * Stops accepting plain connections, and counts as secured once {@code closing} has ended them.
   */
  void refusePlain(Runnable closing) {
    plain = false;
    closing.run();
    secured = true;
  }

  Optional<PeerIdentity> identity() {
    return identity;
  }

  /** The common name of the node's peer certificate; empty while there is no certificate. */
  Optional<String> peerName() {
    if (peerName.isEmpty()) {
      readPeerName();
    }
    return peerName;
  }

  /** Why other nodes would refuse this one; empty if they would not. */
  String problem() {
    return problem;
  }

  /** Reads the peer certificate again if that is due. Called every few seconds. */
  void review() {
    if (clock.getAsLong() - dueNanos >= 0) {
      dueNanos = clock.getAsLong() + REVIEW.toNanos();
      readPeerName();
      problem =
          settings.caKey().isPresent() ? "" : identity.flatMap(PeerIdentity::problem).orElse("");
    }
  }

  private void readPeerName() {
    // A node with a CA key may vote for a new cluster before it has issued its certificate.
    settings
        .peerCert()
        .flatMap(files ->
            settings.caKey().isPresent() && Files.notExists(files.cert())
                ? Optional.of(PeerCertificates.ISSUED_NAME)
                : CertificateNames.commonName(files.cert()))
        .ifPresent(name -> peerName = Optional.of(name));
  }
}
