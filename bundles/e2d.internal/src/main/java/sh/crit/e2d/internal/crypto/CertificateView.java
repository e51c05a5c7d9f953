package sh.crit.e2d.internal.crypto;

/**
 * A certificate that the node uses.
 *
 * @param use {@code ca}, {@code server}, {@code peer}, or {@code client NAME} for a certificate
 *     that the node renews on behalf of a client
 * @param file the certificate's file
 * @param subject the certificate's subject, empty if it cannot be read
 * @param notAfter when it expires, ISO-8601 in UTC, empty if it cannot be read
 * @param renewal when this node will renew it, ISO-8601 in UTC; empty if the node does not renew it
 * @param problem a problem that somebody must solve, in one line; empty if there is none
 * @param usable whether the certificate can be used now, even if there is a problem
 */
public record CertificateView(
    String use,
    String file,
    String subject,
    String notAfter,
    String renewal,
    String problem,
    boolean usable) {
  /** The prefix of {@code use} for a client's certificate. */
  public static final String CLIENT = "client ";

  /** Whether this is a client's certificate, which the node does not need in order to serve. */
  public boolean isForClient() {
    return use.startsWith(CLIENT);
  }
}
