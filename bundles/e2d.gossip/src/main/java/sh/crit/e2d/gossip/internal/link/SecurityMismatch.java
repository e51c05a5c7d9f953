package sh.crit.e2d.gossip.internal.link;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Thrown if the other side is a node that is secured differently, as opposed to another application
 * or any other failure.
 */
final class SecurityMismatch extends IOException {
  private static final long serialVersionUID = 1L;
  private static final int MAX_CAUSES = 8;

  /** How the security of the two nodes differs. */
  enum Kind {
    /** Both sides use TLS, but the other one has a different key or none. */
    OTHER_KEY,
    /** The other side has a CA key, and this node has only a peer certificate. */
    ONLY_OTHER_HAS_KEY,
    /** This node does not trust the other side's peer certificate. */
    UNTRUSTED,
    /** The other side does not trust this node's peer certificate. */
    DISTRUSTED,
    /** The other side is secured and this node is not. */
    ONLY_OTHER_SECURED,
    /** This node is secured and the other side is not. */
    ONLY_THIS_SECURED
  }

  private final Kind kind;
  private final String detail;

  SecurityMismatch(Kind kind, Throwable cause) {
    this(kind, "", cause);
  }

  private SecurityMismatch(Kind kind, String detail, Throwable cause) {
    super(kind.toString(), cause);
    this.kind = kind;
    this.detail = detail;
  }

  /** Why the other side's certificate is {@link Kind#UNTRUSTED}; empty for the other kinds. */
  String detail() {
    return detail;
  }

  Kind kind() {
    return kind;
  }

  /** Returns the mismatch that caused a handshake to fail; empty if the cause was different. */
  static Optional<SecurityMismatch> of(SSLException failure, Security.Mode mode) {
    String message = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
    if (message.contains(TlsAlert.NOT_SECURED.platformName())) {
      return Optional.of(new SecurityMismatch(Kind.ONLY_THIS_SECURED, failure));
    }
    // The names of all TLS alerts that reject a certificate contain the word "certificate".
    Optional<Throwable> own = rejection(failure);
    if (own.isEmpty() && !message.contains("certificate")) {
      return Optional.empty();
    }
    if (mode == Security.Mode.CA_KEY) {
      return Optional.of(new SecurityMismatch(Kind.OTHER_KEY, failure));
    }
    if (own.isEmpty() && message.contains("received fatal alert")) {
      return Optional.of(new SecurityMismatch(Kind.DISTRUSTED, failure));
    }
    if (own.filter(PeerIdentity.DerivedCertificate.class::isInstance).isPresent()) {
      return Optional.of(new SecurityMismatch(Kind.ONLY_OTHER_HAS_KEY, failure));
    }
    String why = own.map(Throwable::getMessage).orElse("it has no certificate");
    return Optional.of(new SecurityMismatch(Kind.UNTRUSTED, why, failure));
  }

  /** Returns the exception with which this node has rejected the other side's certificate. */
  private static Optional<Throwable> rejection(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(MAX_CAUSES)
        .filter(CertificateException.class::isInstance)
        .findFirst();
  }
}
