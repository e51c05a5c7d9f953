package sh.crit.e2d.transport.tls;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import javax.naming.NamingException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** The hosts that a certificate is valid for: its subject alternative names. */
public record CertificateNames(List<String> names) {
  private static final int DNS = 2;
  private static final int ADDRESS = 7;

  /** Returns the common name of a certificate, which is its etcd user; empty if it has none. */
  public static String commonName(X509Certificate certificate) {
    try {
      String name = "";
      for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
        var common = part.toAttributes().get("CN");
        name = common != null && common.get() instanceof String text ? text : name;
      }
      return name;
    } catch (NamingException e) {
      throw new IllegalStateException("Java prints a subject as a valid LDAP name", e);
    }
  }

  /** Returns the common name of the certificate in a file; empty if the file is unusable. */
  public static Optional<String> commonName(Path file) {
    try {
      return Optional.of(commonName(PemFile.read(file).chain().getFirst()));
    } catch (IOException | GeneralSecurityException e) {
      return Optional.empty();
    }
  }

  /** Reads the DNS names and IP addresses of a certificate. */
  public static CertificateNames of(X509Certificate certificate) {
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
  public boolean cover(String host) {
    return names.stream().anyMatch(name -> isAddress(host) ? same(name, host) : fits(name, host));
  }

  /**
   * Whether the certificate names an address, or a host that has this address. Like etcd, this may
   * query DNS, and matches wildcards with a reverse lookup.
   */
  public boolean cover(InetAddress address) {
    return names.stream().anyMatch(name -> isAddress(name) && resolves(name, address))
        || names.stream()
            .filter(name -> !isAddress(name))
            .anyMatch(name ->
                name.startsWith("*.")
                    ? fits(name, address.getCanonicalHostName())
                    : resolves(name, address));
  }

  private static boolean resolves(String name, InetAddress address) {
    try {
      return List.of(InetAddress.getAllByName(name)).contains(address);
    } catch (UnknownHostException e) {
      return false;
    }
  }

  /** Whether a host is an IP address and not a name. */
  public static boolean isAddress(String host) {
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
