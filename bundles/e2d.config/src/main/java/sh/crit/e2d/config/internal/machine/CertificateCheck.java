package sh.crit.e2d.config.internal.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Configuration.Certificates;
import sh.crit.e2d.config.Configuration.Network;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.ValueTypes.Format;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.values.DiscoveredAddress;
import sh.crit.e2d.transport.tls.CertificateChain;
import sh.crit.e2d.transport.tls.CertificateNames;
import sh.crit.e2d.transport.tls.PemFile;
import sh.crit.e2d.transport.tls.PrivateKeys;
import sh.crit.e2d.transport.tls.TlsClient;

/**
 * Checks that certificate files are usable, and that the TLS certificates, private keys and CA
 * match. Some mistakes would make etcd exit at once, and others would make it reject every client.
 * Only etcd's log would show why.
 */
public final class CertificateCheck {
  private final LoadResult.Loaded loaded;
  private final Instant now;
  private final boolean etcdRuns;
  private final Problems problems;

  /**
   * @param etcdRuns whether etcd is already running. If so, problems such as an expired certificate
   *     are only warnings, because it is better for e2d to manage that etcd than to refuse to start
   */
  public CertificateCheck(
      LoadResult.Loaded loaded, Instant now, boolean etcdRuns, Problems problems) {
    this.loaded = loaded;
    this.now = now;
    this.etcdRuns = etcdRuns;
    this.problems = problems;
  }

  /** Reports files that are unusable or do not belong together. */
  public void check() {
    Certificates files = loaded.configuration().certificates();
    List<X509Certificate> cas = read(Keys.CA_CERT, files.caCert());
    if (!cas.isEmpty()) {
      pair(Keys.CA_CERT, files.caCert(), cas, Keys.CA_KEY, files.caKey());
      caDates(files.caCert().orElseThrow(), cas);
      files.caKey().ifPresent(key -> issuer(files.caCert().orElseThrow(), cas));
    }
    leaf(Keys.SERVER_CERT, files.serverCert(), Keys.SERVER_KEY, files.serverKey(), cas);
    Optional<Path> peerCaCert = loaded.configuration().get(Keys.PEER_CA_CERT);
    List<X509Certificate> peerCas = read(Keys.PEER_CA_CERT, peerCaCert);
    leaf(
        Keys.PEER_CERT,
        files.peerCert(),
        Keys.PEER_KEY,
        files.peerKey(),
        peerCaCert.isPresent() ? peerCas : cas);
    read(Keys.PLUGINS_SIGNERS, loaded.configuration().get(Keys.PLUGINS_SIGNERS));
    files.caKey().ifPresent(this::backups);
    loaded.configuration().get(Keys.S3_CA_CERT).filter(Files::isRegularFile).ifPresent(this::store);
  }

  /**
   * Checks only the host names. Reports each certificate that does not cover the advertised
   * address, unless the node can renew it.
   */
  public void checkNames() {
    boolean issued = loaded.configuration().certificates().issued();
    for (Key<Optional<Path>> key : List.of(Keys.SERVER_CERT, Keys.PEER_CERT)) {
      Optional<Path> file = loaded.configuration().get(key).filter(Files::exists);
      read(key, file).stream()
          .findFirst()
          .filter(leaf -> !issued || !IssuedPair.renewable(leaf))
          .ifPresent(leaf -> names(key, file.orElseThrow(), leaf));
    }
  }

  /**
   * Checks the backup store's CA file. This only warns, because an unusable store must not keep a
   * cluster from starting.
   */
  private void store(Path cas) {
    try {
      PemFile.read(cas).certificates();
    } catch (IOException | GeneralSecurityException e) {
      problems.warn(origin(Keys.S3_CA_CERT), e.getMessage());
    }
  }

  /**
   * Reports a CA that is not allowed to sign certificates, because nobody would trust those that
   * the node issues with it.
   */
  private void issuer(Path file, List<X509Certificate> cas) {
    List<Optional<String>> objections = cas.stream().map(CertificateChain::whyCannotSign).toList();
    if (!objections.contains(Optional.<String>empty())) {
      unlessEtcdRuns(Keys.CA_CERT, file + " " + objections.get(0).orElseThrow());
    }
  }

  /**
   * Checks that the CA key is an RSA key if backups are encrypted in the format of e2d's original
   * Go implementation. With any other key type, every backup would fail.
   */
  private void backups(Path caKey) {
    Configuration read = loaded.configuration();
    boolean sealed = read.get(Keys.SNAPSHOT_FILE).isPresent() && read.get(Keys.SNAPSHOT_ENCRYPTION);
    if (sealed && read.get(Keys.SNAPSHOT_FORMAT) == Format.E2D && isOtherThanRsa(caKey)) {
      problems.error(
          origin(Keys.SNAPSHOT_FORMAT),
          "e2d is a format that needs an RSA key, but "
              + problems.nameOf(Keys.CA_KEY)
              + " "
              + caKey
              + " is of another type; remove it, or use a CA with an RSA key (e2d certs init"
              + " --keys rsa)");
    }
  }

  /**
   * Whether the private key has a type other than RSA. Returns false for an unreadable file,
   * because that problem is reported when the key is compared with its certificate.
   */
  private static boolean isOtherThanRsa(Path caKey) {
    try {
      return !PemFile.read(caKey).privateKey().getAlgorithm().equals("RSA");
    } catch (NoSuchAlgorithmException e) {
      return true;
    } catch (IOException | GeneralSecurityException e) {
      return false;
    }
  }

  private void leaf(
      Key<?> certKey,
      Optional<Path> cert,
      Key<?> keyKey,
      Optional<Path> key,
      List<X509Certificate> cas) {
    boolean issued = loaded.configuration().certificates().issued();
    if (issued && cert.isPresent() && !IssuedPair.whole(cert.get(), key.orElseThrow())) {
      IssuedPair.obstacle(cert.get(), read(certKey, cert.filter(Files::exists)), key.get())
          .ifPresent(obstacle -> problems.error(origin(certKey), obstacle));
      return;
    }
    List<X509Certificate> chain = read(certKey, cert);
    if (chain.isEmpty()) {
      return;
    }
    Path file = cert.orElseThrow();
    pair(certKey, cert, chain.subList(0, 1), keyKey, key);
    if (issued && IssuedPair.renewable(chain.get(0))) {
      return;
    }
    if (!cas.isEmpty()) {
      signatures(certKey, file, chain, cas);
    }
    usage(certKey, file, chain.get(0));
    names(certKey, file, chain.get(0));
    dates(certKey, file, chain.get(0));
  }

  private void signatures(
      Key<?> certKey, Path file, List<X509Certificate> chain, List<X509Certificate> cas) {
    boolean separate =
        certKey.equals(Keys.PEER_CERT) && loaded.configuration().get(Keys.PEER_CA_CERT).isPresent();
    Key<Optional<Path>> ca = separate ? Keys.PEER_CA_CERT : Keys.CA_CERT;
    List<CertificateChain> ways = CertificateChain.find(chain.get(0), chain, cas);
    if (ways.isEmpty()) {
      problems.error(
          origin(certKey),
          file
              + " is not signed by "
              + problems.nameOf(ca)
              + " "
              + loaded.configuration().get(ca).orElseThrow()
              + ", so other nodes would not trust it; use a certificate from that CA, or"
              + " configure the CA that signed this one; if there is an intermediate"
              + " certificate, append it to the file");
      return;
    }
    List<Optional<String>> objections = ways.stream().map(way -> way.objection(now)).toList();
    if (!objections.contains(Optional.<String>empty())) {
      unlessEtcdRuns(certKey, file + objections.get(0).orElseThrow());
    }
  }

  /**
   * Checks that the certificate covers the advertised host, because clients and peers verify that.
   */
  private void names(Key<?> certKey, Path file, X509Certificate certificate) {
    Configuration configuration = loaded.configuration();
    boolean peer = certKey.equals(Keys.PEER_CERT);
    Network network = configuration.network();
    String host = (peer ? network.peer() : network.client()).advertised().host();
    CertificateNames names = CertificateNames.of(certificate);
    if (names.cover(host) || mayCoverDiscovered(names, host)) {
      return;
    }
    String message =
        names.names().isEmpty()
            ? file
                + " has no subject alternative names, without which etcd's clients refuse it; issue"
                + " it for "
                + host
            : file
                + " is for "
                + names
                + ", but others connect to "
                + host
                + "; issue it for that too, or set "
                + problems.nameOf(Keys.HOST);
    // In a single-node cluster, two cases are only warnings. The peer certificate is never
    // presented there. And if a certificate has no alternative names, Java still accepts its common
    // name.
    boolean common = names.names().isEmpty() && !CertificateNames.isAddress(host);
    if (configuration.requiredClusterSize() == 1 && (peer || common)) {
      problems.warn(origin(certKey), message);
    } else {
      unlessEtcdRuns(certKey, message);
    }
  }

  /**
   * Whether the certificate covers another address that peer discovery may still select for this
   * node. Until discovery has run, the advertised address may be only a guess. That does not apply
   * to static discovery, whose peers are known at startup.
   */
  private boolean mayCoverDiscovered(CertificateNames names, String host) {
    Configuration configuration = loaded.configuration();
    return host.equals(configuration.host())
        && !configuration.get(Keys.DISCOVERY_TYPE).equals("static")
        && new DiscoveredAddress(loaded).alternatives().stream().anyMatch(names::cover);
  }

  private void usage(Key<?> certKey, Path file, X509Certificate certificate) {
    List<String> lacking = CertificateChain.lackingUsages(certificate);
    if (certKey.equals(Keys.SERVER_CERT) && TlsClient.isForServersOnly(file)) {
      if (loaded.configuration().certificates().peerCert().isEmpty()) {
        unlessEtcdRuns(
            certKey,
            "%s is only for servers, so the node needs another certificate to call etcd; set %s and %s"
                .formatted(file, problems.nameOf(Keys.PEER_CERT), problems.nameOf(Keys.PEER_KEY)));
      } else if (loaded.configuration().get(Keys.PEER_CA_CERT).isPresent()) {
        unlessEtcdRuns(
            certKey,
            "%s is only for servers, and the peer certificate has another CA, so the node cannot call etcd; issue it with the extended key usages serverAuth and clientAuth"
                .formatted(file));
      }
    } else if (!lacking.isEmpty()) {
      unlessEtcdRuns(
          certKey,
          file
              + " cannot be used as "
              + String.join(" and ", lacking)
              + ", but nodes use it as server and client; issue it with the extended key"
              + " usages serverAuth and clientAuth");
    }
  }

  /** Reports an error, or only a warning if etcd is already running. */
  private void unlessEtcdRuns(Key<?> key, String message) {
    if (etcdRuns) {
      problems.warn(origin(key), message);
    } else {
      problems.error(origin(key), message);
    }
  }

  private void pair(
      Key<?> certKey,
      Optional<Path> cert,
      List<X509Certificate> certificates,
      Key<?> keyKey,
      Optional<Path> key) {
    if (key.isEmpty()) {
      return;
    }
    Path file = key.get();
    try {
      PrivateKey secret = PemFile.read(file).privateKey();
      if (certificates.stream().anyMatch(c -> PrivateKeys.match(secret, c.getPublicKey()))) {
        secrecy(keyKey, file);
      } else {
        problems.error(
            origin(certKey),
            cert.orElseThrow()
                + " is not the certificate of "
                + problems.nameOf(keyKey)
                + " "
                + file
                + "; use a certificate and a key that belong together");
      }
    } catch (NoSuchAlgorithmException e) {
      // Only warn, because etcd may support this key type.
      problems.warn(
          origin(keyKey),
          file + " has a type that cannot be compared with " + problems.nameOf(certKey) + " here");
    } catch (IOException | GeneralSecurityException e) {
      problems.error(origin(keyKey), e.getMessage());
    }
  }

  /**
   * Reports a private key that every user can read. With the key of a CA, anyone can issue
   * certificates for any name.
   */
  private void secrecy(Key<?> key, Path file) {
    if (isReadableByAll(file)) {
      unlessEtcdRuns(key, file + " can be read by every user of this machine; chmod 600 it");
    }
  }

  private static boolean isReadableByAll(Path file) {
    try {
      return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
    } catch (IOException | UnsupportedOperationException e) {
      // The file system has no POSIX permissions, or the file has disappeared. A missing file is
      // reported when it is needed.
      return false;
    }
  }

  private List<X509Certificate> read(Key<?> key, Optional<Path> file) {
    if (file.isEmpty()) {
      return List.of();
    }
    try {
      return PemFile.read(file.get()).chain();
    } catch (IOException | GeneralSecurityException e) {
      problems.error(origin(key), e.getMessage());
      return List.of();
    }
  }

  /**
   * Checks the dates of the CA that expires last. While a CA is being replaced, the file contains
   * both the old and the new one.
   */
  private void caDates(Path file, List<X509Certificate> cas) {
    X509Certificate last =
        cas.stream()
            .max(Comparator.comparing(each -> each.getNotAfter().toInstant()))
            .orElseThrow();
    dates(Keys.CA_CERT, file, last);
  }

  /**
   * Checks the validity period. A certificate that is not valid yet is only a warning, because this
   * machine's clock may be wrong.
   */
  private void dates(Key<?> key, Path file, X509Certificate certificate) {
    dates(
        file,
        certificate,
        now,
        text -> unlessEtcdRuns(key, text),
        text -> problems.warn(origin(key), text));
  }

  static void dates(
      Path file,
      X509Certificate certificate,
      Instant now,
      Consumer<String> expired,
      Consumer<String> early) {
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    if (now.isAfter(until)) {
      expired.accept(file + " expired on " + day(until) + "; renew it");
    } else if (now.isBefore(from)) {
      early.accept(file + " is valid from " + day(from) + " on; wait, or set this machine's clock");
    }
  }

  private static String day(Instant instant) {
    return instant.atOffset(ZoneOffset.UTC).toLocalDate().toString();
  }

  private ValueOrigin origin(Key<?> key) {
    return loaded.origin(key);
  }
}
