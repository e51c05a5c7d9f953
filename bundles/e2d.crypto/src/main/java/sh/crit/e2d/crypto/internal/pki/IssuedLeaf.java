package sh.crit.e2d.crypto.internal.pki;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.bouncycastle.util.IPAddress;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.internal.crypto.CertificateFiles.KeyType;
import sh.crit.e2d.internal.crypto.NodeCertificates;
import sh.crit.e2d.internal.crypto.OwnHosts;

/**
 * A certificate that this node issues to itself. etcd reads the certificate and key files at each
 * handshake. So that they always match, a renewal keeps the key and atomically replaces only the
 * certificate.
 *
 * <p>Even switching a symbolic link to a directory with a new pair would be unsafe, because the
 * switch could happen between etcd's two reads.
 *
 * @param leaf the certificate's purpose
 * @param pair the certificate file and the key file
 * @param exclusive whether only this node uses the files, so that the certificate needs no
 *     addresses of other nodes
 * @param hosts names and addresses of this node
 * @param life how long a new certificate is valid
 */
record IssuedLeaf(
    CertificateProfile leaf,
    CertificatePair pair,
    boolean exclusive,
    Set<String> hosts,
    Duration life)
    implements KeptCertificate {
  private static final int DNS = 2;
  private static final int IP = 7;

  /**
   * Reads the certificate; empty if it is missing. A certificate that e2d issued is treated as
   * missing if its key file is missing, because an interrupted creation leaves that state.
   *
   * @throws E2dException if one of the files is missing and the other does not come from e2d
   */
  @Override
  public Optional<X509Certificate> find() throws E2dException {
    if (Files.notExists(pair.key()) && Files.exists(pair.certificate())) {
      X509Certificate lonely = pair.readCertificate();
      if (isOurs(lonely)) {
        return Optional.empty();
      }
    }
    return pair.exists() ? Optional.of(pair.readCertificate()) : Optional.empty();
  }

  /**
   * Whether e2d issued the certificate for the purpose {@code leaf}, either automatically or
   * through {@code certs init}.
   */
  @Override
  public boolean isOurs(X509Certificate certificate) {
    return certificate.getSubjectX500Principal().equals(NodeCertificates.subject(leaf.file()));
  }

  @Override
  public String use() {
    return leaf.file();
  }

  @Override
  public Optional<String> reasonToReplace(
      X509Certificate certificate, CertificateAuthority ca, Instant now) {
    return KeptCertificate.super.reasonToReplace(certificate, ca, now).or(() -> lack(certificate));
  }

  private Optional<String> lack(X509Certificate certificate) {
    Set<String> missing = exclusive ? allHosts() : normal(hosts);
    missing.removeAll(hostsOf(certificate));
    return missing.isEmpty() ? Optional.empty() : Optional.of("it lacks " + missing);
  }

  @Override
  public X509Certificate make(CertificateAuthority ca, Instant now) throws E2dException {
    Path directory = pair.certificate().getParent();
    try {
      if (exclusive) {
        Files.createDirectories(directory, Permissions.OWNER_DIRECTORY);
      }
    } catch (IOException e) {
      throw NewFile.unusable(directory, "cannot be created: " + NewFile.reason(e), e);
    }
    KeyPair keys = CertificateInit.keys(KeyType.ECDSA);
    X509Certificate made = ca.issue(leaf, keys.getPublic(), allHosts(), now, life);
    // The key is written last: a certificate without a key is replaced at the next start.
    NewFile.renewedCertificate(pair.certificate(), NewFile.encoded(made));
    NewFile.key(pair.key(), keys.getPrivate().getEncoded());
    return made;
  }

  @Override
  public X509Certificate renew(X509Certificate old, CertificateAuthority ca, Instant now)
      throws E2dException {
    Set<String> names = exclusive ? allHosts() : normal(hosts);
    if (!exclusive) {
      names.addAll(hostsOf(old));
    }
    X509Certificate made = ca.issue(leaf, old.getPublicKey(), names, now, life);
    NewFile.renewedCertificate(pair.certificate(), NewFile.encoded(made));
    return made;
  }

  /**
   * Returns all of this node's names and addresses, including those used only for outgoing
   * connections, because etcd checks a caller's source address against its certificate.
   */
  private Set<String> allHosts() {
    Set<String> all = normal(OwnHosts.find());
    all.addAll(normal(hosts));
    return all;
  }

  private static Set<String> hostsOf(X509Certificate certificate) {
    Set<String> hosts = new TreeSet<>();
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      for (List<?> name : names == null ? List.<List<?>>of() : names) {
        if (name.get(0).equals(DNS) || name.get(0).equals(IP)) {
          hosts.add(name.get(1).toString());
        }
      }
    } catch (CertificateParsingException e) {
      // Names that cannot be read count as missing.
      return new TreeSet<>();
    }
    return normal(hosts);
  }

  /** Normalizes hosts for comparison. */
  private static Set<String> normal(Collection<String> hosts) {
    Set<String> normal = new TreeSet<>();
    for (String host : hosts) {
      normal.add(normal(host));
    }
    return normal;
  }

  private static String normal(String host) {
    if (!IPAddress.isValid(host)) {
      String name = host.toLowerCase(Locale.ROOT);
      return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
    }
    try {
      return InetAddress.getByName(host).getHostAddress();
    } catch (UnknownHostException e) {
      throw new IllegalStateException("an address needs no lookup", e);
    }
  }
}
