package sh.crit.e2d.crypto.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.RSAPrivateKey;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.RSAPrivateCrtKeyParameters;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.transport.tls.PemFile;

/** Reads the private keys from the file that the {@code caKey} setting specifies. */
public final class PrivateKeyFile {
  private static final String OPERATION = "crypto.read-key";

  /** The maximum number of keys to read. Even replacing a CA needs fewer keys at a time. */
  private static final int MAX_KEYS = 8;

  private PrivateKeyFile() {}

  /** Returns the first private key, which signs and encrypts. */
  static AsymmetricKeyParameter read(Path file) throws E2dException {
    return read(file, 1).get(0);
  }

  /**
   * Returns all private keys: first the one that signs and encrypts, then those that are also
   * accepted.
   */
  static List<AsymmetricKeyParameter> readAll(Path file) throws E2dException {
    return read(file, MAX_KEYS);
  }

  /** Returns the first private key in the form that the JDK's signature classes need. */
  public static PrivateKey forSigning(Path file) throws E2dException {
    try {
      return PemFile.read(file).privateKey();
    } catch (IOException | GeneralSecurityException e) {
      throw failure(file, e);
    }
  }

  /** Returns the public key of the first private key; empty unless it is an ECDSA or RSA key. */
  public static Optional<PublicKey> publicKey(Path file)
      throws IOException, GeneralSecurityException {
    PrivateKey key = PemFile.read(file).privateKey();
    KeyFactory factory = KeyFactory.getInstance(key.getAlgorithm());
    if (key instanceof RSAPrivateCrtKey rsa) {
      return Optional.of(
          factory.generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent())));
    } else if (key instanceof ECPrivateKey curve) {
      ECPrivateKeyParameters secret =
          (ECPrivateKeyParameters) PrivateKeyFactory.createKey(key.getEncoded());
      var product = secret.getParameters().getG().multiply(secret.getD()).normalize();
      ECPoint point =
          new ECPoint(product.getXCoord().toBigInteger(), product.getYCoord().toBigInteger());
      return Optional.of(factory.generatePublic(new ECPublicKeySpec(point, curve.getParams())));
    }
    return Optional.empty();
  }

  private static List<AsymmetricKeyParameter> read(Path file, int most) throws E2dException {
    List<AsymmetricKeyParameter> keys = new ArrayList<>();
    try {
      for (byte[] pkcs8 : PemFile.read(file).pkcs8Keys(most)) {
        keys.add(key(file, pkcs8));
      }
      return keys;
    } catch (IOException | GeneralSecurityException e) {
      throw failure(file, e);
    }
  }

  private static AsymmetricKeyParameter key(Path file, byte[] pkcs8) throws E2dException {
    try {
      PrivateKeyInfo info = PrivateKeyInfo.getInstance(pkcs8);
      return PKCSObjectIdentifiers.rsaEncryption.equals(
              info.getPrivateKeyAlgorithm().getAlgorithm())
          ? rsa(RSAPrivateKey.getInstance(info.parsePrivateKey()))
          : PrivateKeyFactory.createKey(info);
    } catch (IOException | RuntimeException e) {
      // Use a fixed message, because Bouncy Castle passes on any exception of its decoders, whose
      // messages may quote the private key.
      throw bad(file, "contains a damaged private key; copy the file again", e);
    }
  }

  /**
   * Builds an RSA key without Bouncy Castle's factory. The factory's randomized search for small
   * factors would slow down e2d's start.
   */
  private static AsymmetricKeyParameter rsa(RSAPrivateKey key) throws IOException {
    if (!key.getPrime1().multiply(key.getPrime2()).equals(key.getModulus())) {
      throw new IOException("the modulus is not the product of the primes");
    }
    return new RSAPrivateCrtKeyParameters(
        key.getModulus(),
        key.getPublicExponent(),
        key.getPrivateExponent(),
        key.getPrime1(),
        key.getPrime2(),
        key.getExponent1(),
        key.getExponent2(),
        key.getCoefficient(),
        true);
  }

  static E2dException bad(Path file, String what, Throwable cause) {
    return failure(ErrorCode.BAD_CONFIGURATION, file, file + " " + what, cause);
  }

  private static E2dException failure(Path file, Exception cause) {
    return failure(
        cause instanceof IOException ? ErrorCode.STORAGE_UNUSABLE : ErrorCode.BAD_CONFIGURATION,
        file,
        cause.getMessage(),
        cause);
  }

  private static E2dException failure(ErrorCode code, Path file, String what, Throwable cause) {
    return new E2dException(code, OPERATION, file.toString(), "caKey: " + what, cause);
  }
}
