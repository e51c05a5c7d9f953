package sh.crit.e2d.crypto.internal.pki;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.UUID;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.transport.tls.PemFile;

/** Writes PEM files atomically. An existing file is replaced only for a renewal. */
final class NewFile {
  private static final String OWNER = "rw-------";
  private static final String EVERYBODY = "rw-r--r--";

  private NewFile() {}

  /** Writes a private key to a file that only its owner can read, even while it is written. */
  static void key(Path file, byte[] encoded) throws E2dException {
    write(file, "PRIVATE KEY", encoded, OWNER, false);
  }

  static void certificate(Path file, byte[] encoded) throws E2dException {
    write(file, "CERTIFICATE", encoded, EVERYBODY, false);
  }

  /** Replaces a certificate file. Readers see either the old certificate or the new one. */
  static void renewedCertificate(Path file, byte[] encoded) throws E2dException {
    write(file, "CERTIFICATE", encoded, EVERYBODY, true);
  }

  static Path draftOf(Path file) {
    return file.resolveSibling("." + file.getFileName() + "-" + UUID.randomUUID());
  }

  private static void write(
      Path file, String type, byte[] encoded, String permissions, boolean replace)
      throws E2dException {
    Path draft = draftOf(file);
    try {
      DurableFile.create(draft, PemFile.block(type, encoded).getBytes(StandardCharsets.US_ASCII));
      Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString(permissions));
      if (replace) {
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
      } else {
        // Use a hard link, because a rename would replace a file that appeared in the meantime.
        Files.createLink(file, draft);
      }
      DurableFile.sync(file.getParent());
    } catch (FileAlreadyExistsException e) {
      throw unusable(
          file, "was created by another process in the meantime, and is not replaced", e);
    } catch (IOException e) {
      throw unusable(file, "cannot be written: " + reason(e), e);
    } finally {
      remove(draft);
    }
  }

  /** Returns the DER encoding of one of our certificates. */
  static byte[] encoded(X509Certificate certificate) {
    try {
      return certificate.getEncoded();
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("one of our certificates cannot be encoded", e);
    }
  }

  private static void remove(Path draft) throws E2dException {
    try {
      Files.deleteIfExists(draft);
    } catch (IOException e) {
      throw unusable(draft, "cannot be deleted: " + reason(e), e);
    }
  }

  /**
   * Describes a failure. Includes the type of an IOException subclass, because the JDK's file
   * exceptions often have only the path as their message.
   */
  static String reason(IOException e) {
    return e.getClass() == IOException.class ? e.getMessage() : e.toString();
  }

  static E2dException unusable(Path file, String what, Throwable cause) {
    return new E2dException(
        ErrorCode.STORAGE_UNUSABLE, "certs.files", file.toString(), file + " " + what, cause);
  }
}
