package sh.crit.e2d.testkit.net;

import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;
import org.bouncycastle.util.io.pem.PemWriter;

/** The CA of a test, and the certificates that it issues for 127.0.0.1. */
public final class TestPki {
  /** The PEM formats of a private key. */
  public enum Form {
    PKCS8_RSA,
    PKCS1_RSA,
    PKCS8_EC,
    SEC1_EC
  }

  private static final Duration DAY = Duration.ofDays(1);

  private final Path dir;
  private final X500Name issuer;
  private final PrivateKey ca;

  /** Returns the CA certificate in PEM format. */
  public final Path caCert;

  /** Creates a CA and writes its certificate. */
  public TestPki(Path dir) throws Exception {
    this(dir, "test CA");
  }

  /** Creates a CA with this common name. */
  public TestPki(Path dir, String name) throws Exception {
    this.dir = Files.createDirectories(dir);
    this.issuer = new X500Name("CN=" + name);
    KeyPair pair = pair(Form.PKCS8_EC);
    this.ca = pair.getPrivate();
    this.caCert = dir.resolve("ca.crt");
    JcaX509v3CertificateBuilder builder = builder(issuer, pair, Instant.now().plus(DAY));
    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
    write(caCert, "CERTIFICATE", sign(builder).getEncoded());
  }

  /**
   * Uses an existing CA.
   *
   * @param dir where new certificates are written
   * @param caKey PKCS#8, of an elliptic curve
   */
  public TestPki(Path dir, Path caCert, Path caKey) throws Exception {
    this.dir = Files.createDirectories(dir);
    this.caCert = caCert;
    try (PemReader reader = new PemReader(Files.newBufferedReader(caCert))) {
      this.issuer = new X509CertificateHolder(reader.readPemObject().getContent()).getSubject();
    }
    try (PemReader reader = new PemReader(Files.newBufferedReader(caKey))) {
      this.ca =
          KeyFactory.getInstance("EC")
              .generatePrivate(new PKCS8EncodedKeySpec(reader.readPemObject().getContent()));
    }
  }

  /** Creates a CA below this one that may not sign for clients. */
  public TestPki intermediateForServers(Path in) throws Exception {
    KeyPair pair = pair(Form.PKCS8_EC);
    JcaX509v3CertificateBuilder builder =
        builder(new X500Name("CN=servers"), pair, Instant.now().plus(DAY));
    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
    builder.addExtension(
        Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth));
    Files.createDirectories(in);
    write(in.resolve("ca.crt"), "CERTIFICATE", sign(builder).getEncoded());
    write(in.resolve("ca.key"), "PRIVATE KEY", pair.getPrivate().getEncoded());
    return new TestPki(in, in.resolve("ca.crt"), in.resolve("ca.key"));
  }

  /** Writes NAME.crt and NAME.key, valid for both ends of a connection to 127.0.0.1. */
  public void issue(String name, Form form) throws Exception {
    issue(name, form, Instant.now().plus(DAY));
  }

  /**
   * Writes a certificate with this validity.
   *
   * @param end the end of the validity, which begins 25 hours earlier
   */
  public void issue(String name, Form form, Instant end) throws Exception {
    issue(name, form, end, KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth);
  }

  /** Writes NAME.crt and NAME.key, valid for a client alone. */
  public void issueForClient(String name) throws Exception {
    issue(name, Form.PKCS8_EC, Instant.now().plus(DAY), KeyPurposeId.id_kp_clientAuth);
  }

  /** Writes NAME.crt and NAME.key, valid for a server alone. */
  public void issueForServer(String name) throws Exception {
    issue(name, Form.PKCS8_EC, Instant.now().plus(DAY), KeyPurposeId.id_kp_serverAuth);
  }

  /** Writes NAME.crt and NAME.key, valid for both ends like all that Helm makes. */
  public void issueLikeHelm(String name, String... addresses) throws Exception {
    issue(
        name,
        Form.PKCS8_EC,
        Instant.now().plus(DAY),
        List.of(addresses),
        KeyPurposeId.id_kp_serverAuth,
        KeyPurposeId.id_kp_clientAuth);
  }

  private void issue(String name, Form form, Instant end, KeyPurposeId... usages) throws Exception {
    issue(name, form, end, List.of("127.0.0.1"), usages);
  }

  private void issue(
      String name, Form form, Instant end, List<String> addresses, KeyPurposeId... usages)
      throws Exception {
    KeyPair pair = pair(form);
    JcaX509v3CertificateBuilder builder = builder(new X500Name("CN=" + name), pair, end);
    if (!addresses.isEmpty()) {
      GeneralName[] names =
          addresses.stream()
              .map(each -> new GeneralName(GeneralName.iPAddress, each))
              .toArray(GeneralName[]::new);
      builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
    }
    builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(usages));
    write(cert(name), "CERTIFICATE", sign(builder).getEncoded());
    write(key(name), title(form), encoded(form, pair.getPrivate()));
  }

  /** Writes a revocation list in DER, which lists the certificates with these names. */
  public Path revoke(Path file, String... names) throws Exception {
    Date now = Date.from(Instant.now());
    X509v2CRLBuilder builder = new X509v2CRLBuilder(issuer, now);
    for (String name : names) {
      try (PemReader reader = new PemReader(Files.newBufferedReader(cert(name)))) {
        builder.addCRLEntry(
            new X509CertificateHolder(reader.readPemObject().getContent()).getSerialNumber(),
            now,
            0);
      }
    }
    Path next =
        Files.write(
            file.resolveSibling("next.crl"),
            builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(ca)).getEncoded());
    return Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }

  public Path cert(String name) {
    return dir.resolve(name + ".crt");
  }

  public Path key(String name) {
    return dir.resolve(name + ".key");
  }

  private static String title(Form form) {
    return switch (form) {
      case PKCS8_RSA, PKCS8_EC -> "PRIVATE KEY";
      case PKCS1_RSA -> "RSA PRIVATE KEY";
      case SEC1_EC -> "EC PRIVATE KEY";
    };
  }

  private static byte[] encoded(Form form, PrivateKey key) throws IOException {
    return switch (form) {
      case PKCS8_RSA, PKCS8_EC -> key.getEncoded();
      case PKCS1_RSA ->
          PrivateKeyInfo.getInstance(key.getEncoded())
              .parsePrivateKey()
              .toASN1Primitive()
              .getEncoded();
      // The JDK omits the curve in the inner structure; openssl includes it.
      case SEC1_EC -> {
        PrivateKeyInfo info = PrivateKeyInfo.getInstance(key.getEncoded());
        var inner = ECPrivateKey.getInstance(info.parsePrivateKey());
        yield new ECPrivateKey(256, inner.getKey(), info.getPrivateKeyAlgorithm().getParameters())
            .getEncoded();
      }
    };
  }

  private static KeyPair pair(Form form) throws GeneralSecurityException {
    if (form == Form.PKCS1_RSA || form == Form.PKCS8_RSA) {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(2048);
      return generator.generateKeyPair();
    }
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  private JcaX509v3CertificateBuilder builder(X500Name subject, KeyPair pair, Instant end) {
    return new JcaX509v3CertificateBuilder(
        issuer,
        BigInteger.valueOf(System.nanoTime()),
        Date.from(end.minus(DAY).minusSeconds(3600)),
        Date.from(end),
        subject,
        pair.getPublic());
  }

  private X509Certificate sign(JcaX509v3CertificateBuilder builder)
      throws OperatorCreationException, GeneralSecurityException {
    return new JcaX509CertificateConverter()
        .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(ca)));
  }

  private static void write(Path file, String title, byte[] der) throws IOException {
    StringWriter text = new StringWriter();
    try (PemWriter writer = new PemWriter(text)) {
      writer.writeObject(new PemObject(title, der));
    }
    Files.writeString(file, text.toString());
  }
}
