package sh.crit.e2d.transport.tls;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import java.util.Map;

/**
 * Decodes private keys in the formats that certificate tools write: PKCS#8, PKCS#1 (RSA) and SEC1
 * (EC). Java reads only PKCS#8, so the other two are converted to it.
 */
public final class PrivateKeys {
  private static final byte[] VERSION_0 = {Der.INTEGER, 1, 0};

  // Object identifiers, each given as the content of its DER element in hexadecimal.
  private static final String RSA_ENCRYPTION = "2a864886f70d010101";
  private static final String EC_PUBLIC_KEY = "2a8648ce3d0201";
  private static final String ED25519 = "2b6570";
  private static final String ED448 = "2b6571";

  private static final Map<String, String> ALGORITHMS =
      Map.of(RSA_ENCRYPTION, "RSA", EC_PUBLIC_KEY, "EC", ED25519, "EdDSA", ED448, "EdDSA");

  /**
   * The object identifiers of the curves P-256, P-384 and P-521, by key size in bytes. The curve
   * may have to be inferred from the size, because Java writes SEC1 keys without their curve.
   */
  private static final Map<Integer, String> CURVES =
      Map.of(32, "2a8648ce3d030107", 48, "2b81040022", 66, "2b81040023");

  private static final Map<String, String> SIGNATURES =
      Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "EdDSA", "EdDSA");

  private PrivateKeys() {}

  /** Whether a private key matches a certificate's public key. Signs test data to find out. */
  public static boolean match(PrivateKey key, PublicKey certified) {
    String algorithm = SIGNATURES.get(key.getAlgorithm());
    byte[] probe = {'e', '2', 'd'};
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      signature.update(probe);
      byte[] signed = signature.sign();
      signature.initVerify(certified);
      signature.update(probe);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      // The keys have different types or different curves.
      return false;
    }
  }

  /**
   * Converts the private key in a PEM block to PKCS#8.
   *
   * @throws IllegalArgumentException if the key is damaged
   */
  static byte[] pkcs8(Path file, String label, byte[] der) throws GeneralSecurityException {
    return switch (label) {
      // talosctl labels its PKCS#8 keys "ED25519 PRIVATE KEY".
      case "PRIVATE KEY", "ED25519 PRIVATE KEY" -> der;
      case "RSA PRIVATE KEY" -> wrap(RSA_ENCRYPTION, Der.element(Der.NULL), der);
      case "EC PRIVATE KEY" -> wrap(EC_PUBLIC_KEY, curve(der), der);
      case "OPENSSH PRIVATE KEY" ->
          throw new InvalidKeyException(
              file
                  + " is in OpenSSH format; convert a copy of it with: ssh-keygen -p -m PKCS8"
                  + " -N '' -f FILE");
      default -> throw unknown(file, label, null);
    };
  }

  /** Returns false only for a SEC1 key that lacks its curve, which {@link #pkcs8} has to add. */
  static boolean includesCurve(String label, byte[] der) {
    if (!label.equals("EC PRIVATE KEY")) {
      return true;
    }
    ByteBuffer key = Der.content(ByteBuffer.wrap(der), Der.SEQUENCE);
    Der.content(key, Der.INTEGER);
    Der.content(key, Der.OCTET_STRING);
    return Der.isNext(key, Der.CONTEXT);
  }

  private static byte[] wrap(String algorithm, byte[] parameters, byte[] key) {
    return Der.element(
        Der.SEQUENCE,
        VERSION_0,
        Der.element(Der.SEQUENCE, objectId(algorithm), parameters),
        Der.element(Der.OCTET_STRING, key));
  }

  private static byte[] curve(byte[] sec1) {
    ByteBuffer key = Der.content(ByteBuffer.wrap(sec1), Der.SEQUENCE);
    Der.content(key, Der.INTEGER);
    int length = Der.content(key, Der.OCTET_STRING).remaining();
    if (Der.isNext(key, Der.CONTEXT)) {
      return Der.bytes(Der.content(key, Der.CONTEXT));
    }
    String curve = CURVES.get(length);
    if (curve == null) {
      throw new IllegalArgumentException("no curve");
    }
    return objectId(curve);
  }

  private static byte[] objectId(String hex) {
    return Der.element(Der.OBJECT_ID, HexFormat.of().parseHex(hex));
  }

  /**
   * Decodes a PKCS#8 key. The algorithm is parsed from the encoding first, because Java requires it
   * as an argument.
   */
  static PrivateKey decode(Path file, byte[] pkcs8) throws GeneralSecurityException {
    String algorithm = null;
    try {
      ByteBuffer key = Der.content(ByteBuffer.wrap(pkcs8), Der.SEQUENCE);
      Der.content(key, Der.INTEGER);
      ByteBuffer identifier = Der.content(key, Der.SEQUENCE);
      byte[] id = Der.bytes(Der.content(identifier, Der.OBJECT_ID));
      algorithm = ALGORITHMS.get(HexFormat.of().formatHex(id));
      if (algorithm == null) {
        throw unknown(file, "an algorithm other than RSA, EC and Ed25519", null);
      }
      return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    } catch (InvalidKeySpecException e) {
      throw algorithm.equals("EC") ? unknown(file, "an unsupported curve", e) : damaged(file, e);
    } catch (IllegalArgumentException e) {
      throw damaged(file, e);
    }
  }

  private static NoSuchAlgorithmException unknown(Path file, String type, Throwable cause) {
    return new NoSuchAlgorithmException(
        file + " contains a private key of an unsupported type: " + type, cause);
  }

  static InvalidKeyException damaged(Path file, Throwable cause) {
    return new InvalidKeyException(
        file + " contains a damaged private key; copy the file again", cause);
  }
}
