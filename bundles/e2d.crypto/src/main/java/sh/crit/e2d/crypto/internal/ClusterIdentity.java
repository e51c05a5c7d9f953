package sh.crit.e2d.crypto.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPrivateKeySpec;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ECParameters;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.math.ec.ECFieldElement;
import org.bouncycastle.math.ec.ECPoint;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;

/**
 * A P-256 key pair that is derived from a seed, with a certificate. The certificate is needed only
 * because TLS transfers public keys in certificates.
 *
 * @param privateKey the key with which a node proves that it has the seed
 * @param certificate a self-signed certificate for the public key
 */
record ClusterIdentity(PrivateKey privateKey, X509Certificate certificate) {
  /** Extra seed bytes that make the modulo bias of the derived private key negligible. */
  private static final int SPARE_BYTES = 16;

  /** The length of a seed. */
  static final int SEED_BYTES = 32 + SPARE_BYTES;

  /**
   * The validity period is unlimited, because the clock of a booting machine may be wrong by years.
   */
  private static final Date FROM = Date.from(Instant.EPOCH);

  private static final Date UNTIL = Date.from(Instant.parse("9999-12-31T23:59:59Z"));

  /**
   * Derives the identity. The same seed always gives the same key pair, and certificates that
   * differ only in their signature.
   */
  static ClusterIdentity of(byte[] seed) {
    if (seed.length != SEED_BYTES) {
      throw new IllegalArgumentException("a seed of " + seed.length + " bytes");
    }
    X9ECParameters curve = CustomNamedCurves.getByOID(SECObjectIdentifiers.secp256r1);
    BigInteger one = BigInteger.ONE;
    BigInteger scalar = new BigInteger(1, seed).mod(curve.getN().subtract(one)).add(one);
    try {
      PrivateKey key = privateKey(scalar);
      return new ClusterIdentity(key, certificate(publicKey(curve, scalar), key));
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("every Java platform has P-256", e);
    }
  }

  private static PrivateKey privateKey(BigInteger scalar) throws GeneralSecurityException {
    AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
    parameters.init(new ECGenParameterSpec("secp256r1"));
    return KeyFactory.getInstance("EC")
        .generatePrivate(
            new ECPrivateKeySpec(scalar, parameters.getParameterSpec(ECParameterSpec.class)));
  }

  /**
   * Computes the public key. The curve point is normalized here, because Bouncy Castle's
   * normalization uses random numbers, which would slow down e2d's start.
   */
  private static SubjectPublicKeyInfo publicKey(X9ECParameters curve, BigInteger scalar) {
    ECPoint product = new FixedPointCombMultiplier().multiply(curve.getG(), scalar);
    ECFieldElement z = product.getZCoord(0).invert();
    ECFieldElement square = z.square();
    ECPoint point =
        curve
            .getCurve()
            .createPoint(
                product.getRawXCoord().multiply(square).toBigInteger(),
                product.getRawYCoord().multiply(square.multiply(z)).toBigInteger());
    return new SubjectPublicKeyInfo(
        new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, SECObjectIdentifiers.secp256r1),
        point.getEncoded(false));
  }

  private static X509Certificate certificate(SubjectPublicKeyInfo publicKey, PrivateKey key)
      throws IOException, GeneralSecurityException {
    X500Name name = new X500Name("CN=e2d");
    byte[] encoded =
        new X509v3CertificateBuilder(name, BigInteger.ONE, FROM, UNTIL, name, publicKey)
            .build(
                new PlatformSigner(
                    key,
                    "SHA256withECDSA",
                    new AlgorithmIdentifier(X9ObjectIdentifiers.ecdsa_with_SHA256)))
            .getEncoded();
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(encoded));
  }

  /** Omits the private key. */
  @Override
  public String toString() {
    return "ClusterIdentity";
  }
}
