package sh.crit.e2d.etcd.internal.tls;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.PKIXReason;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;

/** Why a client's certificate was rejected, and the remedy. */
enum RejectionReason {
  EXPIRED(
      "x509: certificate has expired or is not yet valid: current time \\S+ is after ",
      "the certificate has expired",
      "renew it with e2d certs renew or where it was issued, and restart a client that does not reload it"),
  NOT_YET_VALID(
      "x509: certificate has expired or is not yet valid: current time \\S+ is before ",
      "the certificate is not valid yet",
      "check the clocks of this node and of the machine that issued it"),
  /**
   * An etcd that was built with an old Go does not say whether the certificate is expired or not
   * yet valid.
   */
  OUT_OF_DATE(
      "x509: certificate has expired or is not yet valid",
      "the certificate has expired or is not valid yet",
      "check this node's clock, and renew it with e2d certs renew or where it was issued"),
  OTHER_AUTHORITY(
      "x509: certificate signed by unknown authority",
      "the certificate is from another CA",
      "use one signed by the CA in tls.caCert, for example from e2d certs issue NAME"),
  WRONG_USAGE(
      "x509: certificate specifies an incompatible key usage",
      "the certificate is not meant for clients",
      "use one with the usage clientAuth, for example from e2d certs issue NAME"),
  NONE(
      "tls: client didn't provide a certificate",
      "no certificate was presented",
      "configure one signed by the CA in tls.caCert, for example from e2d certs issue NAME"),
  BARRED(
      "transport: certificate serial \\w+ revoked|client certificate authentication failed",
      "the certificate is revoked or lacks an allowed name",
      "use another one, or check client-crl-file and client-cert-allowed-hostname in etcd.flags"),
  UNUSABLE(
      "tls: (?:failed to verify [a-z' ]*certificate|failed to parse client certificate|client certificate |client sent certificate"
          + "|invalid signature by the client certificate)",
      "the certificate is unusable",
      "use a new one, for example from e2d certs issue NAME");

  private static final Map<CertPathValidatorException.Reason, RejectionReason> OF_PATH =
      Map.of(
          BasicReason.EXPIRED,
          EXPIRED,
          BasicReason.NOT_YET_VALID,
          NOT_YET_VALID,
          BasicReason.INVALID_SIGNATURE,
          OTHER_AUTHORITY,
          PKIXReason.NO_TRUST_ANCHOR,
          OTHER_AUTHORITY);

  private final Pattern error;
  final String problem;
  final String remedy;

  RejectionReason(String error, String problem, String remedy) {
    this.error =
        Pattern.compile(
            "(?:tls: failed to verify (?:client(?:'s)? )?certificate: )?(?:" + error + ")");
    this.problem = problem;
    this.remedy = remedy;
  }

  /**
   * Returns the reason in an etcd error, if it concerns the client's certificate. Only the start of
   * the error is matched, because the rest may contain text from the client.
   */
  static Optional<RejectionReason> ofEtcd(String error) {
    return Stream.of(values())
        .filter(reason -> reason.error.matcher(error).lookingAt())
        .findFirst();
  }

  /**
   * Returns why Java has aborted a handshake; empty if the client's certificate is not the cause.
   */
  static Optional<RejectionReason> ofJava(Exception failure) {
    if (failure instanceof SSLPeerUnverifiedException) {
      return Optional.of(BARRED);
    }
    if (failure.getCause() instanceof CertificateException invalid) {
      return Optional.of(of(invalid));
    }
    return String.valueOf(failure.getMessage())
            .matches("(\\(\\w+\\) )?Empty \\w+ certificate chain")
        ? Optional.of(NONE)
        : Optional.empty();
  }

  private static RejectionReason of(CertificateException invalid) {
    if (invalid.getCause() instanceof CertPathValidatorException path) {
      return OF_PATH.getOrDefault(path.getReason(), UNUSABLE);
    }
    if (invalid.getCause() instanceof CertPathBuilderException) {
      return OTHER_AUTHORITY;
    }
    return String.valueOf(invalid.getMessage()).startsWith("Extended key usage does not permit")
        ? WRONG_USAGE
        : UNUSABLE;
  }
}
