package sh.crit.e2d.gossip.internal.link;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import sh.crit.e2d.transport.tls.CertificateChain;
import sh.crit.e2d.transport.tls.CertificateNames;
import sh.crit.e2d.transport.tls.PemFile;
import sh.crit.e2d.transport.tls.PortRules;
import sh.crit.e2d.transport.tls.PortTrust;
import sh.crit.e2d.transport.tls.ReloadingKeyManager;
import sh.crit.e2d.transport.tls.RevocationList;

/**
 * Mutual TLS with the node's peer certificate. The other side must pass the checks of etcd's peer
 * port, and its certificate must be for both servers and clients, as that of every node is. If
 * neither names nor a separate CA distinguish nodes from other holders of certificates, it must
 * also name the other side's address or host. All files are read for each connection. Thread-safe.
 */
public final class PeerIdentity {
  /** The subject of the certificates that nodes derive from the CA key. */
  private static final String OF_CA_KEY = "CN=e2d";

  private final Settings settings;
  private final InstantSource clock;

  /** The serial numbers of the certificates that may still have a connection. */
  private final Set<BigInteger> admitted = ConcurrentHashMap.newKeySet();

  private ReloadingKeyManager keys;

  /**
   * The files of a node.
   *
   * @param trust the checks of etcd's peer port
   * @param ofClientPort the CAs of etcd's clients, and its server certificate
   */
  public record Settings(Path cert, Path key, PortTrust trust, List<Path> ofClientPort) {}

  /** Reads no file yet, because a node may still be issuing its certificate. */
  public PeerIdentity(Settings settings, InstantSource clock) {
    this.settings = settings;
    this.clock = clock;
  }

  /**
   * Returns a context for one connection. A shared context would resume earlier sessions without
   * checking their certificates.
   */
  SSLContext context(InetAddress other) throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(new KeyManager[] {keys()}, new TrustManager[] {new Trust(other)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private synchronized ReloadingKeyManager keys() throws IOException, GeneralSecurityException {
    if (keys == null) {
      keys = new ReloadingKeyManager(settings.cert(), settings.key());
    }
    return keys;
  }

  /** Returns why other nodes would refuse this node's certificate; empty if they would not. */
  public Optional<String> problem() {
    try {
      keys();
      return objection(PemFile.read(settings.cert()).chain())
          .map(why -> "other nodes cannot connect: " + settings.cert() + " " + why);
    } catch (IOException | GeneralSecurityException e) {
      return Optional.of("the peer certificate is unusable: " + e.getMessage());
    }
  }

  /**
   * Whether a certificate has been revoked since it was admitted. The caller must then close all
   * connections. An unreadable revocation list revokes nothing.
   */
  public boolean takeRevoked() {
    return settings
        .trust()
        .rules()
        .revocations()
        .map(RevocationList::serials)
        .filter(admitted::removeAll)
        .isPresent();
  }

  private Optional<String> objection(List<X509Certificate> chain) {
    return settings
        .trust()
        .objection(chain, clock.instant())
        .or(() ->
            CertificateChain.lackingUsages(chain.getFirst()).stream()
                .findFirst()
                .map(any -> "lacks the extended key usage serverAuth"));
  }

  private Optional<String> objection(List<X509Certificate> chain, InetAddress other) {
    Optional<String> found = objection(chain);
    if (found.isPresent()
        || settings.trust().rules().restrictsNames()
        || PortTrust.isSeparate(settings.trust().caCert(), settings.ofClientPort())
        || CertificateNames.of(chain.getFirst()).cover(other)) {
      return found;
    }
    return Optional.of(
        "does not name %s; issue it for that address, or set %s in etcd.flags"
            .formatted(other.getHostAddress(), PortRules.PEER_NAMES));
  }

  /** Thrown if the other side has derived its certificate from the CA key. */
  static final class DerivedCertificate extends CertificateException {
    private static final long serialVersionUID = 1L;
  }

  /** Checks the other side of one connection. */
  private final class Trust implements X509TrustManager {
    private final InetAddress other;

    Trust(InetAddress other) {
      this.other = other;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      Optional<String> objection = objection(List.of(chain), other);
      if (objection.isPresent()) {
        throw chain[0].getSubjectX500Principal().getName().equals(OF_CA_KEY)
            ? new DerivedCertificate()
            : new CertificateException("its certificate " + objection.get());
      }
      Stream.of(chain).map(X509Certificate::getSerialNumber).forEach(admitted::add);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      checkClientTrusted(chain, type);
    }

    /** Returns no issuers, because a node has only one certificate to choose from. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
