package sh.crit.e2d.transport.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The flags with which etcd restricts the certificates on one of its ports.
 *
 * @param revocations the file of a {@link RevocationList}
 * @param commonNames the allowed common names; empty for all
 * @param hosts the hosts of which a certificate must cover one; empty for all
 */
public record PortRules(Optional<Path> revocations, List<String> commonNames, List<String> hosts) {
  /** The flag that lists the common names for the peer port. */
  public static final String PEER_NAMES = "peer-cert-allowed-cn";

  /** Reads the rules of the client port from flags in the form {@code [--]name=value}. */
  public static PortRules ofClients(List<String> flags) {
    return of(flags, "client");
  }

  /** Like {@link #ofClients}, for the peer port. */
  public static PortRules ofPeers(List<String> flags) {
    return of(flags, "peer");
  }

  /** Whether a flag belongs to the rules of either port. */
  public static boolean isRule(String name) {
    return name.matches("(client|peer)-(crl-file|cert-allowed-(cn|hostname))");
  }

  private static PortRules of(List<String> flags, String port) {
    return new PortRules(
        value(flags, port + "-crl-file").map(Path::of),
        values(flags, port + "-cert-allowed-cn"),
        values(flags, port + "-cert-allowed-hostname"));
  }

  private static Optional<String> value(List<String> flags, String name) {
    return flags.stream()
        .filter(flag -> flag.startsWith(name + "=", flag.startsWith("--") ? 2 : 0))
        .map(flag -> flag.split("=", 2)[1])
        .filter(value -> !value.isEmpty())
        .reduce((earlier, later) -> later);
  }

  private static List<String> values(List<String> flags, String name) {
    return value(flags, name).map(list -> List.of(list.split(","))).orElse(List.of());
  }

  /**
   * Returns why a version of etcd would start with these rules, and then refuse every certificate;
   * empty if it would not.
   *
   * @param version the version, such as 3.5.30
   */
  private Optional<String> problemWith(String version) {
    if ((commonNames.size() > 1 || hosts.size() > 1)
        && version.matches("3\\.(4\\.\\d+|5\\.(\\d|1[0-4]))(\\D.*)?")) {
      return Optional.of(
          "etcd "
              + version
              + " reads a list of allowed names as one name; upgrade it to 3.5.15 or later, give all certificates the same name, or set tls.peerCaCert");
    }
    try {
      return revocations.isEmpty()
          ? Optional.empty()
          : RevocationList.read(revocations.get())
              .problem(revocations.get())
              .filter(any -> !version.matches("3\\.[45]\\..*"));
    } catch (IOException e) {
      return Optional.of(e.getMessage());
    }
  }

  /**
   * Returns why a version of etcd would start with these flags, and then refuse every certificate.
   */
  public static Optional<String> problemOf(List<String> flags, String version) {
    return ofClients(flags).problemWith(version).or(() -> ofPeers(flags).problemWith(version));
  }

  /** Whether only certificates with certain names are allowed. */
  public boolean restrictsNames() {
    return !commonNames.isEmpty() || !hosts.isEmpty();
  }

  /** Whether a certificate has one of the allowed names. */
  public boolean allowsName(X509Certificate leaf) {
    return !restrictsNames()
        || commonNames.contains(CertificateNames.commonName(leaf))
        || hosts.stream().anyMatch(CertificateNames.of(leaf)::cover);
  }

  /**
   * Returns why etcd would refuse a certificate that its CA has issued, as text to append to "the
   * certificate"; empty if etcd accepts it. The revocation list is read at each call.
   *
   * @param chain the certificate, followed by the intermediate CAs that came with it
   */
  public Optional<String> objection(List<X509Certificate> chain) {
    if (!allowsName(chain.getFirst())) {
      return Optional.of("has no name that etcd.flags allows");
    }
    try {
      Set<BigInteger> revoked =
          revocations.isEmpty() ? Set.of() : RevocationList.read(revocations.get()).serials();
      return chain.stream().map(X509Certificate::getSerialNumber).anyMatch(revoked::contains)
          ? Optional.of("is revoked")
          : Optional.empty();
    } catch (IOException e) {
      return Optional.of("cannot be checked, because " + e.getMessage());
    }
  }
}
