package sh.crit.e2d.crypto.internal.pki;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.crypto.internal.PrivateKeyFile;
import sh.crit.e2d.internal.crypto.CertificateFiles;
import sh.crit.e2d.internal.crypto.CertificateView;

/**
 * A client certificate that this node creates and renews for an application on this machine, as
 * configured in tls.clients. Not thread-safe.
 */
final class KeptClient implements KeptCertificate {
  private final String name;
  private final CertificatePair pair;
  private final Path caCert;
  private final Duration life;
  private List<Object> rehearsed = List.of();

  KeptClient(String name, Path file, Path caCert, Duration life) {
    this.name = name;
    this.pair =
        new CertificatePair(file, Path.of(file.toString().replaceFirst("\\.\\w+$", "") + ".key"));
    this.caCert = caCert;
    this.life = life;
  }

  @Override
  public String use() {
    return CertificateView.CLIENT + name;
  }

  @Override
  public CertificatePair pair() {
    return pair;
  }

  @Override
  public Duration life() {
    return life;
  }

  /** Reads the certificate but not the key, which may be readable only by the client's user. */
  @Override
  public Optional<X509Certificate> find() throws E2dException {
    if (Files.notExists(pair.certificate(), LinkOption.NOFOLLOW_LINKS)) {
      return Optional.empty();
    }
    X509Certificate found = pair.readCertificate();
    if (!Subjects.isClient(found)) {
      throw CertificatePair.bad(
          pair.certificate(), "belongs to a node or a CA; specify another file");
    }
    return Optional.of(found);
  }

  @Override
  public boolean isOurs(X509Certificate certificate) {
    return true;
  }

  /** Writes the key before the certificate, and reuses an existing key. */
  @Override
  public X509Certificate make(CertificateAuthority ca, Instant now) throws E2dException {
    makeDirectory(pair.certificate().getParent());
    if (Files.notExists(pair.key(), LinkOption.NOFOLLOW_LINKS)) {
      NewFile.key(
          pair.key(),
          CertificateInit.keys(CertificateFiles.KeyType.ECDSA).getPrivate().getEncoded());
    }
    X509Certificate made = ca.issueToClient(Subjects.ofClient(name), publicKey(), now, life);
    NewFile.certificate(pair.certificate(), NewFile.encoded(made));
    return made;
  }

  private void makeDirectory(Path directory) throws E2dException {
    Path existing = directory;
    while (!Files.exists(existing)) {
      existing = existing.getParent();
    }
    try {
      RenewedFile.requireWritable(existing);
      if (!existing.equals(directory)) {
        Files.createDirectories(directory);
      }
    } catch (IOException e) {
      throw NewFile.unusable(pair.certificate(), "cannot be created: " + FileErrors.reason(e), e);
    }
  }

  private PublicKey publicKey() throws E2dException {
    try {
      return PrivateKeyFile.publicKey(pair.key())
          .orElseThrow(() ->
              CertificatePair.bad(pair.key(), "is neither for ECDSA nor for RSA; move it away"));
    } catch (IOException | GeneralSecurityException e) {
      throw CertificatePair.unreadable(pair.key(), e);
    }
  }

  /**
   * Renews the certificate, provided that a trusted CA signed it or it has the configured subject.
   * Without this check, anyone who can write the file could get any subject signed.
   */
  @Override
  public X509Certificate renew(X509Certificate old, CertificateAuthority ca, Instant now)
      throws E2dException {
    X509Certificate made;
    if (TrustedCas.read(caCert).signerOf(List.of(old)).isPresent()) {
      made = ca.renew(old, now, life);
    } else if (Subjects.of(old).equals(Subjects.ofClient(name))) {
      made = ca.issueToClient(Subjects.ofClient(name), old.getPublicKey(), now, life);
    } else {
      throw CertificatePair.bad(
          pair.certificate(),
          "is not from a CA in " + caCert + "; move it away, or run e2d certs renew --adopt on it");
    }
    RenewedFile.replace(pair.certificate(), made);
    return made;
  }

  @Override
  public String obstacle() {
    try {
      checkKey();
      List<Object> now = RenewedFile.circumstances(pair.certificate());
      if (!now.equals(rehearsed)) {
        RenewedFile.dryRun(pair.certificate());
        rehearsed = now;
      }
      return "";
    } catch (E2dException e) {
      return e.getMessage();
    }
  }

  /**
   * Checks that the key exists and, if it is readable, matches the certificate. A client with a
   * lost or wrong key fails locally, so etcd would never report the problem.
   */
  private void checkKey() throws E2dException {
    if (Files.notExists(pair.key())) {
      throw CertificatePair.bad(
          pair.certificate(),
          "lacks its key "
              + pair.key()
              + "; put the key or a link to it there, or move the certificate away to get a new pair");
    } else if (Files.isReadable(pair.key())) {
      pair.read();
    }
  }
}
