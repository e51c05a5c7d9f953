package sh.crit.e2d.etcd.internal.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.transport.tls.Der;
import sh.crit.e2d.transport.tls.PemFile;

/**
 * A certificate with its key, for connections from this process to the private etcd instances that
 * it runs on 127.0.0.1. Both ends present the certificate and trust nothing else. It is for the
 * user {@code root}, who may do everything in an etcd with authentication.
 *
 * <p>This class encodes the certificate by hand, because a standby and a restore need it before
 * etcd starts. BouncyCastle is not installed by then unless there is a CA key, and would load over
 * 400 classes.
 *
 * @param certificate the certificate in PEM format
 * @param key the private key in PEM format
 */
record OwnPair(String certificate, String key) {
  static final String ROOT = "root";
  static final String CERTIFICATE_FILE = "own.crt";
  static final String KEY_FILE = "own.key";

  /** The extension basicConstraints with the flag CA. */
  private static final byte[] IS_CA = {
    Der.OBJECT_ID, 3, 0x55, 0x1d, 0x13, Der.OCTET_STRING, 5, Der.SEQUENCE, 3, 1, 1, (byte) 0xff
  };

  private static final byte[] VERSION_3 = {Der.INTEGER, 1, 2};
  private static final byte[] SERIAL = {Der.INTEGER, 1, 1};
  private static final byte[] ECDSA_WITH_SHA256 = {
    Der.OBJECT_ID, 8, 0x2a, (byte) 0x86, 0x48, (byte) 0xce, 0x3d, 4, 3, 2
  };
  private static final byte[] COMMON_NAME = {Der.OBJECT_ID, 3, 0x55, 4, 3};
  private static final byte[] ALTERNATIVE_NAMES = {Der.OBJECT_ID, 3, 0x55, 0x1d, 0x11};
  private static final byte[] LOOPBACK = {(byte) 0x87, 4, 127, 0, 0, 1};

  /** The validity, 1950 to 2049, so that the certificate is valid whatever the clock says. */
  private static final String[] ALWAYS = {"500101000000Z", "491231235959Z"};

  static OwnPair make() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    KeyPair pair = generator.generateKeyPair();
    return new OwnPair(
        certify(ROOT, pair), PemFile.block("PRIVATE KEY", pair.getPrivate().getEncoded()));
  }

  /**
   * Returns a certificate for a user, with {@code root} as its issuer. The key pair is both the
   * subject's and the issuer's.
   */
  static String certify(String user, KeyPair pair) throws GeneralSecurityException {
    byte[] algorithm = Der.element(Der.SEQUENCE, ECDSA_WITH_SHA256);
    byte[] content = content(user, algorithm, pair.getPublic().getEncoded());
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(pair.getPrivate());
    signature.update(content);
    byte[] signed =
        Der.element(
            Der.SEQUENCE,
            content,
            algorithm,
            Der.element(Der.BIT_STRING, new byte[1], signature.sign()));
    return PemFile.block("CERTIFICATE", signed);
  }

  private static byte[] name(String user) {
    byte[] name = Der.element(Der.SEQUENCE, COMMON_NAME, text(Der.UTF8_STRING, user));
    return Der.element(Der.SEQUENCE, Der.element(Der.SET, name));
  }

  private static byte[] content(String user, byte[] algorithm, byte[] publicKey) {
    byte[] address = Der.element(Der.OCTET_STRING, Der.element(Der.SEQUENCE, LOOPBACK));
    byte[] extension = Der.element(Der.SEQUENCE, ALTERNATIVE_NAMES, address);
    byte[] ca = user.equals(ROOT) ? Der.element(Der.SEQUENCE, IS_CA) : new byte[0];
    return Der.element(
        Der.SEQUENCE,
        Der.element(Der.CONTEXT, VERSION_3),
        SERIAL,
        algorithm,
        name(ROOT),
        Der.element(Der.SEQUENCE, text(Der.UTC_TIME, ALWAYS[0]), text(Der.UTC_TIME, ALWAYS[1])),
        name(user),
        publicKey,
        Der.element(Der.CONTEXT + 3, Der.element(Der.SEQUENCE, extension, ca)));
  }

  private static byte[] text(int tag, String text) {
    return Der.element(tag, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Writes the certificate and the key to files that only their owner can read. */
  PemFiles write(Path directory) throws IOException {
    Path certificateFile = write(directory.resolve(CERTIFICATE_FILE), certificate);
    Path keyFile = write(directory.resolve(KEY_FILE), key);
    return new PemFiles(certificateFile.toString(), certificateFile.toString(), keyFile.toString());
  }

  private static Path write(Path file, String pem) throws IOException {
    return Files.writeString(Files.createFile(file, Permissions.OWNER_FILE), pem);
  }

  /** Omits the private key. */
  @Override
  public String toString() {
    return "OwnPair";
  }
}
