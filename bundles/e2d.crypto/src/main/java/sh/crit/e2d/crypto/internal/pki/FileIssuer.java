package sh.crit.e2d.crypto.internal.pki;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.CertificateFiles;
import sh.crit.e2d.internal.crypto.CertificateIssuer;
import sh.crit.e2d.transport.tls.PemFile;

/** Issues and renews certificates for the {@code certs} commands. Needs no running node. */
public final class FileIssuer implements CertificateIssuer {
  private static final Duration YEAR = Duration.ofDays(365);
  private static final Path INPUT = Path.of("standard input");

  private final Clock clock;

  /** Uses the system's clock. */
  public FileIssuer() {
    this(Clock.systemUTC());
  }

  FileIssuer(Clock clock) {
    this.clock = clock;
  }

  @Override
  public Signed issue(
      Terms terms, String name, CertificateFiles.KeyType type, Optional<Path> directory)
      throws E2dException {
    Optional<String> problem = CertificateIssuer.problemOfName(name);
    if (problem.isPresent()) {
      throw new E2dException(
          ErrorCode.BAD_USAGE,
          "certs.issue",
          "NAME",
          "'" + Subjects.printable(name) + "' " + problem.get());
    }
    CertificateAuthority ca = ca(terms);
    KeyPair keys = CertificateInit.keys(type);
    byte[] key = keys.getPrivate().getEncoded();
    X509Certificate made =
        ca.issueToClient(
            Subjects.ofClient(name), keys.getPublic(), clock.instant(), terms.life().orElse(YEAR));
    List<Path> files = List.of();
    if (directory.isPresent()) {
      CertificatePair pair = CertificatePair.in(directory.get(), name);
      if (pair.exists()) {
        throw CertificatePair.bad(
            pair.certificate(),
            "exists already; renew it with e2d certs renew, or choose another name or --dir");
      }
      CertificateInit.makeDirectory(directory.get());
      CertificateInit.write(pair, made, key);
      files = pair.files();
    }
    return signed(
        made,
        ca,
        files,
        PemFile.block("CERTIFICATE", NewFile.encoded(made)),
        PemFile.block("PRIVATE KEY", key));
  }

  @Override
  public List<Signed> renew(Terms terms, List<Path> files) throws E2dException {
    List<Signed> all = new ArrayList<>();
    for (Path file : files) {
      try {
        all.add(renewed(terms, PemFile.read(file), Optional.of(file)));
      } catch (IOException | GeneralSecurityException e) {
        throw CertificatePair.unreadable(file, e);
      }
      RenewedFile.dryRun(file);
    }
    for (Signed each : all) {
      RenewedFile.replace(each.files().get(0), each.certificate());
    }
    return all;
  }

  @Override
  public Signed renew(Terms terms, byte[] content) throws E2dException {
    try {
      return renewed(terms, PemFile.of(INPUT, content), Optional.empty());
    } catch (GeneralSecurityException e) {
      throw CertificatePair.unreadable(INPUT, e);
    }
  }

  private Signed renewed(Terms terms, PemFile content, Optional<Path> file)
      throws E2dException, GeneralSecurityException {
    X509Certificate old = content.chain().get(0);
    if (old.getBasicConstraints() >= 0) {
      throw CertificatePair.bad(
          file.orElse(INPUT),
          "is the certificate of a CA, which has to be replaced in steps; leave it out");
    }
    Optional<X509Certificate> signer = TrustedCas.read(terms.caCert()).signerOf(content.chain());
    if (signer.isEmpty() && !terms.adopt()) {
      throw CertificatePair.bad(
          file.orElse(INPUT),
          "is not from a CA in "
              + terms.caCert()
              + "; to grant its holder access as '"
              + Subjects.commonName(old)
              + "', add --adopt");
    }
    CertificateAuthority ca = ca(terms);
    boolean cutShort = signer.filter(its -> endTogether(old, its)).isPresent();
    X509Certificate made =
        ca.renew(old, clock.instant(), terms.life().orElse(cutShort ? YEAR : life(old)));
    return signed(made, ca, file.stream().toList(), content.textWith(made), "");
  }

  /**
   * Returns a certificate's lifetime in whole days. Certificates are backdated by some minutes,
   * which would otherwise add up with each renewal.
   */
  private static Duration life(X509Certificate certificate) {
    Duration exact =
        Duration.between(
            certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant());
    return Duration.ofDays(Math.max(1, exact.plusHours(1).toDays()));
  }

  private static boolean endTogether(X509Certificate one, X509Certificate other) {
    return one.getNotAfter().toInstant().equals(other.getNotAfter().toInstant());
  }

  private static Signed signed(
      X509Certificate made, CertificateAuthority by, List<Path> files, String text, String key) {
    return new Signed(
        Subjects.commonName(made),
        made,
        files,
        text,
        key,
        Subjects.isClient(made),
        endTogether(made, by.certificate()));
  }

  private CertificateAuthority ca(Terms terms) throws E2dException {
    CertificateAuthority ca = TrustedCas.read(terms.caCert()).of(terms.caKey());
    Instant begin = ca.certificate().getNotBefore().toInstant();
    Instant end = ca.certificate().getNotAfter().toInstant();
    if (clock.instant().isBefore(begin) || !clock.instant().isBefore(end)) {
      throw CertificatePair.bad(
          terms.caCert(),
          "is valid only from "
              + begin
              + " to "
              + end
              + "; replace the CA, or correct this machine's clock");
    }
    return ca;
  }
}
