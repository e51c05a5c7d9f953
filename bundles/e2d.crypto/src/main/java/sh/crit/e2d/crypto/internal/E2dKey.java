package sh.crit.e2d.crypto.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.pkcs.RSAPrivateKey;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.RSAPrivateCrtKeyParameters;
import sh.crit.e2d.api.error.E2dException;

/** The key with which the Go version of e2d encrypts its backups. */
final class E2dKey {
  private E2dKey() {}

  /**
   * Returns the SHA-512/256 hash of the CA key in PKCS#1 encoding. The Go version hashes the key as
   * it is stored in the file, and supports only PKCS#1. This method gives the same result for a key
   * file in any encoding.
   */
  static byte[] of(Path caKey) throws E2dException {
    AsymmetricKeyParameter key = PrivateKeyFile.read(caKey);
    if (!(key instanceof RSAPrivateCrtKeyParameters rsa)) {
      throw PrivateKeyFile.bad(
          caKey,
          "is not an RSA key, which the backup format e2d needs; use the key that the"
              + " backup was encrypted with, or the format sealed",
          null);
    }
    RSAPrivateKey pkcs1 =
        new RSAPrivateKey(
            rsa.getModulus(),
            rsa.getPublicExponent(),
            rsa.getExponent(),
            rsa.getP(),
            rsa.getQ(),
            rsa.getDP(),
            rsa.getDQ(),
            rsa.getQInv());
    try {
      return MessageDigest.getInstance("SHA-512/256").digest(pkcs1.getEncoded(ASN1Encoding.DER));
    } catch (IOException | NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-512/256", e);
    }
  }
}
