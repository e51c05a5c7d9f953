package sh.crit.e2d.keyspace.internal.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.StringReader;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import sh.crit.e2d.common.files.SavedText;

/** The keys in a PEM file, including those of its certificates. A damaged file has none. */
record PemKeyMaterial(List<PrivateKeyInfo> privateKeys, List<SubjectPublicKeyInfo> publicKeys) {
  private static final Map<String, String> KEY_TYPES =
      Map.of("1.2.840.113549.1.1.1", "RSA", "1.2.840.10045.2.1", "EC", "1.3.101.112", "Ed25519");
  private static final Map<String, String> SIGNATURES =
      Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "Ed25519", "Ed25519");

  static PemKeyMaterial parse(byte[] file) {
    List<PrivateKeyInfo> privateKeys = new ArrayList<>();
    List<SubjectPublicKeyInfo> publicKeys = new ArrayList<>();
    // Files that were concatenated may each begin with a byte order mark.
    String text =
        new String(file, UTF_8)
            .lines()
            .map(SavedText::withoutMark)
            .collect(Collectors.joining("\n"));
    try (PEMParser parser = new PEMParser(new StringReader(text))) {
      for (Object block = parser.readObject(); block != null; block = parser.readObject()) {
        if (block instanceof X509CertificateHolder certificate) {
          publicKeys.add(certificate.getSubjectPublicKeyInfo());
        } else if (block instanceof SubjectPublicKeyInfo key) {
          publicKeys.add(key);
        } else if (block instanceof PEMKeyPair pair) {
          privateKeys.add(pair.getPrivateKeyInfo());
        } else if (block instanceof PrivateKeyInfo key) {
          privateKeys.add(key);
        }
      }
      return new PemKeyMaterial(privateKeys, publicKeys);
    } catch (IOException | RuntimeException e) {
      return new PemKeyMaterial(List.of(), List.of());
    }
  }

  /** Whether {@code other} contains this file's first private key, or the matching public key. */
  boolean matches(PemKeyMaterial other) {
    if (privateKeys.isEmpty()) {
      return false;
    }
    PrivateKeyInfo key = privateKeys.get(0);
    return other.privateKeys.contains(key)
        || other.publicKeys.stream().anyMatch(each -> verifies(each, key));
  }

  private static boolean verifies(SubjectPublicKeyInfo publicKey, PrivateKeyInfo privateKey) {
    String type = KEY_TYPES.getOrDefault(publicKey.getAlgorithm().getAlgorithm().getId(), "RSA");
    try {
      KeyFactory factory = KeyFactory.getInstance(type);
      Signature signature = Signature.getInstance(SIGNATURES.get(type));
      signature.initSign(factory.generatePrivate(new PKCS8EncodedKeySpec(privateKey.getEncoded())));
      signature.update((byte) 1);
      byte[] signed = signature.sign();
      signature.initVerify(factory.generatePublic(new X509EncodedKeySpec(publicKey.getEncoded())));
      signature.update((byte) 1);
      return signature.verify(signed);
    } catch (GeneralSecurityException | IOException | RuntimeException e) {
      return false;
    }
  }
}
