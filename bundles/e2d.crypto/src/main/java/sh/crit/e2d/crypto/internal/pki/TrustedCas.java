package sh.crit.e2d.crypto.internal.pki;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.crypto.internal.PrivateKeyFile;
import sh.crit.e2d.transport.tls.PemFile;

/** The CAs that a node trusts: one, or several while a CA is being replaced. */
record TrustedCas(Path file, List<X509Certificate> certificates) {
  /**
   * Reads the CA certificates from a file.
   *
   * @throws E2dException if the file cannot be read or has no certificate
   */
  static TrustedCas read(Path file) throws E2dException {
    return new TrustedCas(file, CertificatePair.readChain(file));
  }

  /**
   * Returns the CA that signed the first certificate of the chain, directly or through the
   * intermediates that follow it.
   */
  Optional<X509Certificate> signerOf(List<X509Certificate> chain) {
    X509Certificate first = chain.get(0);
    boolean continues =
        chain.size() > 1
            && chain.get(1).getBasicConstraints() >= 0
            && CertificateAuthority.isSigner(chain.get(1), first);
    return certificates.stream()
        .filter(each -> CertificateAuthority.isSigner(each, first))
        .findFirst()
        .or(() -> continues ? signerOf(chain.subList(1, chain.size())) : Optional.empty());
  }

  /**
   * Returns the CAs that are being replaced. Such a CA is no newer than the signing CA, and its key
   * comes after the signing key in the key file.
   */
  List<X509Certificate> previousOf(Path caKey) throws E2dException {
    X509Certificate signing = of(caKey).certificate();
    try {
      List<PrivateKey> keys = PemFile.read(caKey).privateKeys();
      return certificates.stream()
          .filter(each -> !each.getPublicKey().equals(signing.getPublicKey()))
          .filter(
              each -> !each.getNotBefore().toInstant().isAfter(signing.getNotBefore().toInstant()))
          .filter(each ->
              keys.stream().anyMatch(key -> CertificatePair.isKeyOf(key, each.getPublicKey())))
          .toList();
    } catch (IOException | GeneralSecurityException e) {
      throw CertificatePair.unreadable(caKey, e);
    }
  }

  /** Returns the CA that expires last. */
  X509Certificate last() {
    return certificates.stream()
        .max(Comparator.comparing(X509Certificate::getNotAfter))
        .orElseThrow();
  }

  /**
   * Returns the CA that a private key belongs to, for issuing new certificates.
   *
   * @throws E2dException if the key cannot be read or belongs to no trusted CA
   */
  CertificateAuthority of(Path caKey) throws E2dException {
    PrivateKey key = PrivateKeyFile.forSigning(caKey);
    for (X509Certificate each : certificates) {
      if (CertificatePair.isKeyOf(key, each.getPublicKey())) {
        return new CertificateAuthority(each, key);
      }
    }
    throw CertificatePair.bad(caKey, "does not belong to any certificate in " + file);
  }
}
