package sh.crit.e2d.crypto.internal.pki;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.operator.DefaultSignatureAlgorithmIdentifierFinder;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.crypto.internal.PlatformSigner;
import sh.crit.e2d.internal.crypto.NodeCertificates;

/**
 * A certificate authority with its key.
 *
 * @param certificate the CA certificate
 * @param key its private key
 */
record CertificateAuthority(X509Certificate certificate, PrivateKey key) {
  /** How far certificates are backdated, because the clocks of other machines may be behind. */
  private static final Duration BEFORE = Duration.ofMinutes(5);

  /** The number of random bits in a serial number, more than the rules for public CAs require. */
  private static final int SERIAL_BITS = 127;

  private static final int SIGNS_LEAVES_ONLY = 0;
  private static final int NAME_BYTES = 4;
  private static final int P256_BITS = 256;
  private static final int P384_BITS = 384;

  /** Creates a CA with a unique name, so that it cannot be confused with another CA. */
  static CertificateAuthority create(KeyPair keys, Instant now, Duration life) {
    byte[] id = keyId(keys.getPublic()).getKeyIdentifier();
    X500Name name = new X500Name("O=e2d,CN=e2d CA " + HexFormat.of().formatHex(id, 0, NAME_BYTES));
    X509v3CertificateBuilder builder = builder(name, name, now, now.plus(life), keys.getPublic());
    add(builder, Extension.basicConstraints, true, new BasicConstraints(SIGNS_LEAVES_ONLY));
    add(
        builder,
        Extension.keyUsage,
        true,
        new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign | KeyUsage.digitalSignature));
    return new CertificateAuthority(signed(builder, keys.getPrivate()), keys.getPrivate());
  }

  /**
   * Issues a certificate.
   *
   * @param hosts the certificate's DNS names and IP addresses; ignored for a profile without hosts
   * @throws E2dException BAD_USAGE for an invalid host
   */
  X509Certificate issue(
      CertificateProfile leaf, PublicKey of, Collection<String> hosts, Instant now, Duration life)
      throws E2dException {
    X500Name name = X500Name.getInstance(NodeCertificates.subject(leaf.file()).getEncoded());
    if (!leaf.hasHosts()) {
      return issueToClient(name, of, now, life);
    }
    X509v3CertificateBuilder builder = leaf(name, of, now, life);
    add(builder, Extension.extendedKeyUsage, false, new ExtendedKeyUsage(leaf.purposes()));
    add(builder, Extension.subjectAlternativeName, false, Hosts.names(hosts));
    return signed(builder, key);
  }

  X509Certificate issueToClient(X500Name name, PublicKey of, Instant now, Duration life) {
    X509v3CertificateBuilder builder = leaf(name, of, now, life);
    add(
        builder,
        Extension.extendedKeyUsage,
        false,
        new ExtendedKeyUsage(CertificateProfile.CLIENT.purposes()));
    barFromPeerPort(builder);
    return signed(builder, key);
  }

  /** Issues a certificate with the same key, subject, names and usages as the old one. */
  X509Certificate renew(X509Certificate old, Instant now, Duration life) {
    X509v3CertificateBuilder builder = leaf(Subjects.of(old), old.getPublicKey(), now, life);
    Extensions had =
        org.bouncycastle.asn1.x509.Certificate.getInstance(NewFile.encoded(old))
            .getTBSCertificate()
            .getExtensions();
    for (ASN1ObjectIdentifier type :
        List.of(Extension.extendedKeyUsage, Extension.subjectAlternativeName)) {
      Extension kept = Extensions.getExtension(had, type);
      if (kept != null) {
        add(builder, type, kept.isCritical(), kept.getParsedValue());
      }
    }
    if (!builder.hasExtension(Extension.subjectAlternativeName)) {
      barFromPeerPort(builder);
    }
    return signed(builder, key);
  }

  /**
   * Keeps a client certificate from being accepted on etcd's peer port. That port compares the
   * caller's address with the addresses in the certificate, but accepts a certificate that has
   * none. This method therefore adds the IP address 0.0.0.0, which matches no caller. The client
   * port makes no such check. Nothing is added if the CA has name constraints, because the address
   * could then make the certificate invalid.
   */
  private void barFromPeerPort(X509v3CertificateBuilder builder) {
    if (certificate.getExtensionValue(Extension.nameConstraints.getId()) == null) {
      add(
          builder,
          Extension.subjectAlternativeName,
          false,
          new GeneralNames(new GeneralName(GeneralName.iPAddress, "0.0.0.0")));
    }
  }

  private X509v3CertificateBuilder leaf(X500Name name, PublicKey of, Instant now, Duration life) {
    Instant end = now.plus(life);
    Instant last = certificate.getNotAfter().toInstant();
    X500Name issuer = Subjects.of(certificate);
    X509v3CertificateBuilder builder =
        builder(issuer, name, now, end.isAfter(last) ? last : end, of);
    add(builder, Extension.basicConstraints, true, new BasicConstraints(false));
    int usage = KeyUsage.digitalSignature;
    add(
        builder,
        Extension.keyUsage,
        true,
        new KeyUsage(of.getAlgorithm().equals("RSA") ? usage | KeyUsage.keyEncipherment : usage));
    add(builder, Extension.authorityKeyIdentifier, false, authorityKeyId());
    return builder;
  }

  /** Whether this CA has signed a certificate; dates are ignored. */
  boolean signed(X509Certificate other) {
    return isSigner(certificate, other);
  }

  static boolean isSigner(X509Certificate certificate, X509Certificate other) {
    try {
      other.verify(certificate.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private ASN1Encodable authorityKeyId() {
    try {
      return new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(certificate);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has SHA-1", e);
    }
  }

  private static SubjectKeyIdentifier keyId(PublicKey key) {
    try {
      return new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has SHA-1", e);
    }
  }

  private static X509v3CertificateBuilder builder(
      X500Name issuer, X500Name subject, Instant now, Instant end, PublicKey key) {
    X509v3CertificateBuilder builder =
        new X509v3CertificateBuilder(
            issuer,
            new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE),
            Date.from(now.minus(BEFORE)),
            Date.from(end),
            subject,
            SubjectPublicKeyInfo.getInstance(key.getEncoded()));
    add(builder, Extension.subjectKeyIdentifier, false, keyId(key));
    return builder;
  }

  private static void add(
      X509v3CertificateBuilder to,
      ASN1ObjectIdentifier type,
      boolean critical,
      ASN1Encodable what) {
    try {
      to.addExtension(type, critical, what);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private static X509Certificate signed(X509v3CertificateBuilder builder, PrivateKey by) {
    try {
      byte[] encoded = builder.build(signer(by)).getEncoded();
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(encoded));
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("a certificate of our own cannot be read", e);
    }
  }

  private static PlatformSigner signer(PrivateKey key) {
    String algorithm = algorithm(key);
    return new PlatformSigner(
        key, algorithm, new DefaultSignatureAlgorithmIdentifierFinder().find(algorithm));
  }

  /** Returns the signature algorithm for a key, with a hash at least as strong as the key. */
  static String algorithm(PrivateKey key) {
    if (key instanceof ECKey curve) {
      int bits = curve.getParams().getOrder().bitLength();
      return (bits <= P256_BITS ? "SHA256" : bits <= P384_BITS ? "SHA384" : "SHA512") + "withECDSA";
    }
    return key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "Ed25519";
  }

  /** Omits the private key. */
  @Override
  public String toString() {
    return "Authority " + certificate.getSubjectX500Principal();
  }
}
