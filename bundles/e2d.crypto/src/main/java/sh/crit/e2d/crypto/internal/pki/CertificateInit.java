package sh.crit.e2d.crypto.internal.pki;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.crypto.CertificateFiles;

/** Creates a CA and the certificates that it issues, if they are missing. */
@Component(service = CertificateFiles.class)
public final class CertificateInit implements CertificateFiles {
  private static final String CA = "ca";
  private static final int RSA_BITS = 3072;

  private final Clock clock;

  /** Uses the system's clock. */
  @Activate
  public CertificateInit() {
    this(Clock.systemUTC());
  }

  CertificateInit(Clock clock) {
    this.clock = clock;
  }

  @Override
  public Report init(Request request) throws E2dException {
    Hosts.names(request.hosts());
    Path directory = request.directory().toAbsolutePath().normalize();
    CertificatePair ca = CertificatePair.in(directory, CA);
    Optional<CertificateAuthority> found = ca.exists() ? Optional.of(issuer(ca)) : Optional.empty();
    List<CertificateProfile> missing = new ArrayList<>();
    List<Path> kept = new ArrayList<>(found.isPresent() ? ca.files() : List.of());
    List<String> warnings = new ArrayList<>();
    for (CertificateProfile leaf : CertificateProfile.values()) {
      CertificatePair pair = CertificatePair.in(directory, leaf.file());
      if (pair.exists()) {
        kept.addAll(pair.files());
        warnings.addAll(problems(pair, signer(found, pair, ca)));
      } else {
        missing.add(leaf);
      }
    }
    return new Report(write(request, directory, found, missing), kept, warnings);
  }

  private List<Path> write(
      Request request,
      Path directory,
      Optional<CertificateAuthority> found,
      List<CertificateProfile> missing)
      throws E2dException {
    List<Path> written = new ArrayList<>();
    Instant now = clock.instant();
    makeDirectory(directory);
    CertificateAuthority issuer =
        found.orElseGet(
            () -> CertificateAuthority.create(keys(request.keys()), now, request.caLife()));
    if (found.isEmpty()) {
      CertificatePair ca = CertificatePair.in(directory, CA);
      write(ca, issuer.certificate(), issuer.key().getEncoded());
      written.addAll(ca.files());
    }
    for (CertificateProfile leaf : missing) {
      CertificatePair pair = CertificatePair.in(directory, leaf.file());
      KeyPair keys = keys(request.keys());
      write(
          pair,
          issuer.issue(leaf, keys.getPublic(), request.hosts(), now, request.life()),
          keys.getPrivate().getEncoded());
      written.addAll(pair.files());
    }
    return written;
  }

  /** Writes both files, the key first, so that a certificate never exists without its key. */
  static void write(CertificatePair pair, X509Certificate certificate, byte[] key)
      throws E2dException {
    NewFile.key(pair.key(), key);
    NewFile.certificate(pair.certificate(), NewFile.encoded(certificate));
  }

  /** Reads the CA, which must be valid. */
  private CertificateAuthority issuer(CertificatePair ca) throws E2dException {
    CertificatePair.Read read = ca.read();
    X509Certificate certificate = read.certificate();
    if (certificate.getBasicConstraints() < 0) {
      throw CertificatePair.bad(ca.certificate(), "is not a CA certificate");
    }
    if (certificate.getNotAfter().toInstant().isBefore(clock.instant())) {
      throw CertificatePair.bad(
          ca.certificate(),
          "expired on "
              + certificate.getNotAfter().toInstant()
              + ", so its certificates would not be valid. Use another directory for a new CA");
    }
    return new CertificateAuthority(certificate, read.key());
  }

  /**
   * Returns the CA for an existing certificate, and fails if the CA is missing. No new CA is
   * created in that case, because it would be mistaken for the issuer of the certificate in the
   * same directory.
   */
  private static CertificateAuthority signer(
      Optional<CertificateAuthority> found, CertificatePair pair, CertificatePair ca)
      throws E2dException {
    return found.orElseThrow(() ->
        CertificatePair.bad(
            pair.certificate(),
            "exists without its CA "
                + ca.certificate()
                + "; put the CA beside it, or use another directory for a new one"));
  }

  private List<String> problems(CertificatePair pair, CertificateAuthority issuer)
      throws E2dException {
    X509Certificate certificate = pair.read().certificate();
    List<String> problems = new ArrayList<>();
    if (!issuer.signed(certificate)) {
      problems.add(pair.certificate() + " is not signed by the CA in this directory");
    }
    if (certificate.getNotAfter().toInstant().isBefore(clock.instant())) {
      problems.add(pair.certificate() + " expired on " + certificate.getNotAfter().toInstant());
    }
    return problems;
  }

  static void makeDirectory(Path directory) throws E2dException {
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw NewFile.unusable(directory, "cannot be created: " + NewFile.reason(e), e);
    }
  }

  static KeyPair keys(KeyType type) {
    try {
      if (type == KeyType.RSA) {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(RSA_BITS);
        return generator.generateKeyPair();
      }
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has " + type, e);
    }
  }
}
