package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import sh.crit.e2d.transport.tls.PemFile;

/**
 * Checks whether client certificates may be accepted on the peer port, which bypasses etcd's access
 * control.
 *
 * <p>On that port etcd accepts every certificate that the CA has issued, unless the certificate
 * lists only addresses other than the caller's, or a flag requires a certain name.
 *
 * <p>Client certificates can pass this check if the CA has name constraints, or if etcd.flags
 * disables etcd's address check. The node's status shows a warning in both cases.
 */
final class PeerPort {
  private static final Pattern ONLY_MEMBERS =
      Pattern.compile("--peer-cert-allowed-(cn|hostname)=.+");
  private static final Pattern ANY_ADDRESS =
      Pattern.compile("--(experimental-)?peer-skip-client-san-verification=(?i:1|t|true)");

  /** The subject that e2d's Helm chart gives all its CAs, including those of cert-manager. */
  private static final Pattern OF_CHART = Pattern.compile("CN=[a-z][a-z0-9-]* authority");

  private static final String NAME_CONSTRAINTS = "2.5.29.30";

  private PeerPort() {}

  /**
   * Returns a warning if client certificates may be accepted on the peer port.
   *
   * @param caCert the file with the CAs; empty for none
   * @param flags the flags with which etcd runs
   */
  static Optional<String> warning(String caCert, List<String> flags) {
    if (caCert.isEmpty() || flags.stream().anyMatch(ONLY_MEMBERS.asMatchPredicate())) {
      return Optional.empty();
    }
    Optional<String> cause =
        flags.stream().anyMatch(ANY_ADDRESS.asMatchPredicate())
            ? Optional.of("etcd.flags disables the address check, so client certificates")
            : cas(caCert).stream().flatMap(each -> cause(each).stream()).findFirst();
    return cause.map(words ->
        words
            + " are accepted on the peer port, which bypasses etcd's access control: set"
            + " peer-cert-allowed-cn in etcd.flags to the common name of the members'"
            + " certificates, which is e2d-peer if e2d has issued them");
  }

  private static Optional<String> cause(X509Certificate ca) {
    if (OF_CHART.matcher(ca.getSubjectX500Principal().getName()).matches()) {
      return Optional.of("client certificates from an earlier chart contain no address, so they");
    }
    return Optional.ofNullable(ca.getExtensionValue(NAME_CONSTRAINTS))
        .map(any -> "client certificates that e2d issues under name constraints");
  }

  private static List<X509Certificate> cas(String caCert) {
    try {
      return PemFile.read(Path.of(caCert)).certificates();
    } catch (IOException | GeneralSecurityException e) {
      // The node's status already reports an unreadable CA file.
      return List.of();
    }
  }
}
