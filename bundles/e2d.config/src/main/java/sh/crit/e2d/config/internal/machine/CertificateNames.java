package sh.crit.e2d.config.internal.machine;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** The hosts that a certificate is valid for: its subject alternative names. */
record CertificateNames(List<String> names) {
  private static final int DNS = 2;
  private static final int ADDRESS = 7;

  static CertificateNames of(X509Certificate certificate) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return new CertificateNames(
          (names == null ? List.<List<?>>of() : names)
              .stream()
                  .filter(name -> name.get(0).equals(DNS) || name.get(0).equals(ADDRESS))
                  .map(name -> name.get(1).toString())
                  .toList());
    } catch (CertificateParsingException e) {
      // Treat the certificate as having no names, because clients cannot parse them either.
      return new CertificateNames(List.of());
    }
  }

  /** Whether a client that connects to this host accepts the certificate. */
  boolean cover(String host) {
    return names.stream().anyMatch(name -> isAddress(host) ? same(name, host) : fits(name, host));
  }

  static boolean isAddress(String host) {
    return host.indexOf(':') >= 0 || host.matches("[0-9.]+");
  }

  private static boolean same(String name, String address) {
    try {
      return isAddress(name) && InetAddress.getByName(name).equals(InetAddress.getByName(address));
    } catch (UnknownHostException e) {
      return false;
    }
  }

  /** Whether a name matches the host. A wildcard matches only the first label. */
  private static boolean fits(String name, String host) {
    String wanted = host.toLowerCase(Locale.ROOT);
    String pattern = name.toLowerCase(Locale.ROOT);
    return pattern.startsWith("*.")
        ? wanted.indexOf('.') > 0
            && wanted.substring(wanted.indexOf('.')).equals(pattern.substring(1))
        : wanted.equals(pattern);
  }

  @Override
  public String toString() {
    return String.join(", ", names);
  }
}
