package sh.crit.e2d.core.internal.companion;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;

/** Explains why a companion cannot connect or log in to etcd, and which setting to correct. */
final class AccessMistakes {
  /**
   * Patterns of Java's TLS handshake errors, each with its explanation. The first match is used.
   */
  private static final List<Map.Entry<String, String>> HANDSHAKES =
      List.of(
          Map.entry(
              "PKIX path building|trust anchor",
              "etcd's certificate is not signed by the CA in companion.caCert"),
          Map.entry(
              "(?i)subject alternative|No name matching",
              "etcd's certificate is not valid for this address; set"
                  + " companion.endpoints to an address that the certificate lists"),
          Map.entry(
              "certificate_expired|expired_certificate",
              "etcd refuses the certificate in companion.cert, because it has expired"),
          Map.entry(
              "unknown_ca|bad_certificate|certificate_required|certificate_unknown|unsupported_certificate",
              "etcd requires a client certificate signed by its CA;"
                  + " set companion.cert and companion.key"));

  private AccessMistakes() {}

  /**
   * Explains a certificate or login failure, which retrying does not fix; empty for other failures.
   */
  static Optional<String> of(E2dException failure) {
    String text = failure.getMessage();
    for (Map.Entry<String, String> known : HANDSHAKES) {
      if (Pattern.compile(known.getKey()).matcher(text).find()) {
        return Optional.of(failure.subject() + ": " + known.getValue());
      }
    }
    boolean mistake =
        switch (failure.code()) {
          case BAD_CONFIGURATION, STORAGE_UNUSABLE -> true;
          default -> text.contains("certificate") || text.contains("etcd.user");
        };
    // Remove the advice about etcd.rootPasswordFile, because a companion has no root password.
    return mistake
        ? Optional.of(text.replaceFirst(", or [a-z ]*etcd.rootPasswordFile", ""))
        : Optional.empty();
  }

  /**
   * Returns the failure's message, with a hint to use https if etcd closed a plaintext connection.
   * It is only a hint, because a member that is stopping closes connections just as a TLS port
   * does.
   */
  static String withHint(E2dException failure) {
    String text = failure.getMessage();
    boolean plain = text.startsWith("http://") && text.contains("connection ended");
    return plain ? text + "; if etcd uses TLS, use https://" : text;
  }
}
