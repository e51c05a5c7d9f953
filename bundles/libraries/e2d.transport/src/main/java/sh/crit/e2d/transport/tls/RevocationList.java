package sh.crit.e2d.transport.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.text.ShellQuoting;

/**
 * A certificate revocation list (CRL), as etcd applies it. etcd compares only serial numbers. It
 * checks neither the list's issuer, its signature nor its dates.
 *
 * @param serials the serial numbers of the revoked certificates
 * @param version2 whether the list has the version that etcd 3.6 and later require
 * @param der whether the file has the encoding that etcd 3.6 and later require, and not PEM
 */
public record RevocationList(Set<BigInteger> serials, boolean version2, boolean der) {
  /**
   * Reads a list.
   *
   * @throws IOException with the file's name, the cause and the remedy
   */
  public static RevocationList read(Path file) throws IOException {
    try {
      byte[] bytes = Files.readAllBytes(file);
      X509CRL list =
          (X509CRL)
              CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(bytes));
      return new RevocationList(
          Stream.ofNullable(list.getRevokedCertificates())
              .flatMap(Set::stream)
              .map(X509CRLEntry::getSerialNumber)
              .collect(Collectors.toSet()),
          list.getVersion() == 2,
          bytes[0] == Der.SEQUENCE);
    } catch (GeneralSecurityException e) {
      throw new IOException(
          file + " is not a certificate revocation list; use the CRL of the CA, in DER", e);
    } catch (IOException e) {
      throw new IOException(
          file
              + " cannot be read ("
              + FileErrors.reason(e)
              + "); put the CRL of the CA there, in DER",
          e);
    }
  }

  /** Returns the serial numbers in a file; empty if it is unusable. */
  public static Set<BigInteger> serials(Path file) {
    try {
      return read(file).serials();
    } catch (IOException e) {
      return Set.of();
    }
  }

  /** Returns why etcd 3.6 and later cannot read this list, with the remedy; empty if they can. */
  Optional<String> problem(Path file) {
    if (!version2) {
      return Optional.of(
          file
              + " is a CRL of version 1, which etcd 3.6 and later cannot read; issue it with a CRL number, in DER");
    }
    return der
        ? Optional.empty()
        : Optional.of(
            "%s is in PEM, which etcd 3.6 and later cannot read; convert it: openssl crl -in %s -outform DER -out crl.der"
                .formatted(file, ShellQuoting.word(file.toString())));
  }
}
