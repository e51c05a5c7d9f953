package sh.crit.e2d.gossip.internal.link;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.Optional;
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
    /** The other side is secured and this node is not. */
    ONLY_OTHER_SECURED,
    /** This node is secured and the other side is not. */
    ONLY_THIS_SECURED
  }

  private final Kind kind;

  SecurityMismatch(Kind kind, Throwable cause) {
    super(kind.toString(), cause);
    this.kind = kind;
  }

  Kind kind() {
    return kind;
  }

  /** Returns the mismatch that caused a handshake to fail; empty if the cause was different. */
  static Optional<SecurityMismatch> of(SSLException failure) {
    String message = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
    if (message.contains(TlsAlert.NOT_SECURED.platformName())) {
      return Optional.of(new SecurityMismatch(Kind.ONLY_THIS_SECURED, failure));
    }
    // The names of all TLS alerts that reject a certificate contain the word "certificate".
    return message.contains("certificate") || certificate(failure)
        ? Optional.of(new SecurityMismatch(Kind.OTHER_KEY, failure))
        : Optional.empty();
  }

  private static boolean certificate(Throwable failure) {
    Throwable cause = failure;
    for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
      if (cause instanceof CertificateException) {
        return true;
      }
      cause = cause.getCause();
    }
    return false;
  }
}
