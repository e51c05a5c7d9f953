package sh.crit.e2d.crypto.internal.pki;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.crypto.internal.PrivateKeyFile;
import sh.crit.e2d.transport.tls.PemFile;

/**
 * The files of a certificate and its key.
 *
 * @param certificate the PEM file of the certificate
 * @param key the PEM file of the private key
 */
record CertificatePair(Path certificate, Path key) {
  private static final int CHALLENGE_BYTES = 32;

  static CertificatePair in(Path directory, String name) {
    return new CertificatePair(directory.resolve(name + ".crt"), directory.resolve(name + ".key"));
  }

  List<Path> files() {
    return List.of(certificate, key);
  }

  /**
   * Whether both files exist. A broken symbolic link counts as existing, because its purpose is
   * unknown.
   *
   * @throws E2dException BAD_CONFIGURATION if only one file exists
   */
  boolean exists() throws E2dException {
    boolean first = Files.exists(certificate, LinkOption.NOFOLLOW_LINKS);
    boolean second = Files.exists(key, LinkOption.NOFOLLOW_LINKS);
    if (first != second) {
      Path lonely = first ? certificate : key;
      Path missing = first ? key : certificate;
      throw bad(
          lonely,
          "exists without "
              + missing
              + "; put the missing file beside it, or move "
              + lonely.getFileName()
              + " away if nobody needs it");
    }
    return first;
  }

  /**
   * Reads the first certificate in the certificate file, and the private key.
   *
   * @throws E2dException if either cannot be read, or if they do not belong together
   */
  Read read() throws E2dException {
    X509Certificate found = readCertificate();
    PrivateKey secret = PrivateKeyFile.forSigning(key);
    if (!isKeyOf(secret, found.getPublicKey())) {
      throw bad(key, "is not the key of " + certificate);
    }
    return new Read(found, secret);
  }

  /** A certificate and its key. */
  record Read(X509Certificate certificate, PrivateKey key) {
    /** Omits the private key. */
    @Override
    public String toString() {
      return "Read " + certificate.getSubjectX500Principal();
    }
  }

  /** Reads only the first certificate, without the rest of its chain. */
  X509Certificate readCertificate() throws E2dException {
    return readChain(certificate).get(0);
  }

  /**
   * Reads all certificates of a file.
   *
   * @throws E2dException if the file cannot be read or has none
   */
  static List<X509Certificate> readChain(Path file) throws E2dException {
    try {
      return PemFile.read(file).chain();
    } catch (IOException | GeneralSecurityException e) {
      throw unreadable(file, e);
    }
  }

  /** Converts a failure of {@link PemFile}, whose message already contains the file's path. */
  static E2dException unreadable(Path file, Exception e) {
    ErrorCode code =
        e instanceof IOException ? ErrorCode.STORAGE_UNUSABLE : ErrorCode.BAD_CONFIGURATION;
    return new E2dException(code, "certs.read", file.toString(), e.getMessage(), e);
  }

  /** Checks with a test signature whether a private and a public key belong together. */
  static boolean isKeyOf(PrivateKey secret, PublicKey open) {
    String algorithm = CertificateAuthority.algorithm(secret);
    byte[] challenge = new byte[CHALLENGE_BYTES];
    new SecureRandom().nextBytes(challenge);
    try {
      Signature signing = Signature.getInstance(algorithm);
      signing.initSign(secret);
      signing.update(challenge);
      byte[] signed = signing.sign();
      Signature checking = Signature.getInstance(algorithm);
      checking.initVerify(open);
      checking.update(challenge);
      return checking.verify(signed);
    } catch (GeneralSecurityException e) {
      // The keys have different types.
      return false;
    }
  }

  static E2dException bad(Path file, String what) {
    return new E2dException(
        ErrorCode.BAD_CONFIGURATION, "certs.init", file.toString(), file + " " + what);
  }
}
