package sh.crit.e2d.transport.tls;

import java.nio.ByteBuffer;

/** Identifies the content of a DER file by its structure. */
final class DerKind {
  static final String CERTIFICATE = "CERTIFICATE";
  static final String PKCS7 = "PKCS7";

  /** The label for any key store, in PKCS12 or JKS format. PEM defines no label for key stores. */
  static final String PKCS12 = "PKCS12";

  private static final int JAVA_KEY_STORE = 0xfeedfeed;

  private DerKind() {}

  /** Returns the PEM label, such as CERTIFICATE, for DER content; empty if it is not recognized. */
  static String of(byte[] bytes) {
    ByteBuffer all = ByteBuffer.wrap(bytes);
    if (bytes.length >= Integer.BYTES && all.getInt(0) == JAVA_KEY_STORE) {
      return PKCS12;
    }
    try {
      ByteBuffer content = Der.content(all, Der.SEQUENCE);
      if (all.hasRemaining()) {
        return "";
      }
      if (Der.isNext(content, Der.OBJECT_ID)) {
        return PKCS7;
      }
      return Der.isNext(content, Der.SEQUENCE) ? startingWithSequence(content) : key(content);
    } catch (IllegalArgumentException e) {
      // The content is not DER. It may be a text file, for example.
      return "";
    }
  }

  /**
   * Identifies content whose first element is a sequence: a certificate, an encrypted private key
   * or a public key. In both kinds of keys, that sequence specifies the algorithm.
   */
  private static String startingWithSequence(ByteBuffer content) {
    if (!Der.isNext(Der.content(content, Der.SEQUENCE), Der.OBJECT_ID)) {
      return CERTIFICATE;
    }
    return Der.isNext(content, Der.OCTET_STRING) ? "ENCRYPTED PRIVATE KEY" : "PUBLIC KEY";
  }

  /** Identifies a private key or a key store. All these formats begin with a version. */
  private static String key(ByteBuffer content) {
    ByteBuffer version = Der.content(content, Der.INTEGER);
    if (Der.isNext(content, Der.OCTET_STRING)) {
      return "EC PRIVATE KEY";
    } else if (Der.isNext(content, Der.INTEGER)) {
      return "RSA PRIVATE KEY";
    }
    return version.remaining() == 1 && version.get() == 3 ? PKCS12 : "PRIVATE KEY";
  }
}
