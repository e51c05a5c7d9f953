package sh.crit.e2d.crypto.internal.pki;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.transport.tls.PemFile;

/**
 * Replaces the certificate in a file that another application reads. Readers see either the old
 * content or the new. Owner, group, mode, extended attributes and symbolic links are preserved.
 *
 * <p>Keys, further certificates and comments in a PEM file are preserved, and DER stays DER. Other
 * forms, such as UTF-16, become plain PEM.
 *
 * <p>A file with several hard links is refused.
 */
final class RenewedFile {
  private static final String OWNERS = "unix:uid,gid";

  private RenewedFile() {}

  static void replace(Path file, X509Certificate renewed) throws E2dException {
    try {
      Path real = file.toRealPath();
      byte[] content = PemFile.read(real).contentWith(renewed);
      Path draft = NewFile.draftOf(real);
      try {
        copy(real, draft);
        fill(draft, content);
        Files.move(draft, real, StandardCopyOption.ATOMIC_MOVE);
        DurableFile.sync(real.getParent());
      } finally {
        Files.deleteIfExists(draft);
      }
    } catch (IOException e) {
      throw failure(file, e);
    } catch (GeneralSecurityException e) {
      throw CertificatePair.unreadable(file, e);
    }
  }

  /** Fails as {@link #replace} would, but changes nothing. */
  static void dryRun(Path file) throws E2dException {
    try {
      Path real = file.toRealPath();
      Path draft = NewFile.draftOf(real);
      try {
        copy(real, draft);
      } finally {
        Files.deleteIfExists(draft);
      }
    } catch (IOException e) {
      throw failure(file, e);
    }
  }

  /**
   * Returns the attributes that decide whether a file can be replaced. The dry run need not be
   * repeated while they are unchanged.
   */
  static List<Object> circumstances(Path file) throws E2dException {
    try {
      return List.of(
          Files.readAttributes(file, OWNERS + ",nlink"),
          Files.isWritable(file.toRealPath().getParent()));
    } catch (IOException e) {
      throw failure(file, e);
    }
  }

  static void requireWritable(Path directory) throws IOException {
    if (!Files.isWritable(directory)) {
      throw new IOException(
          "the user "
              + System.getProperty("user.name")
              + " cannot write to "
              + directory
              + "; within /etc, the packaged service can write only below /etc/e2d/pki");
    }
  }

  private static void copy(Path real, Path draft) throws IOException {
    requireWritable(real.getParent());
    if ((int) Files.getAttribute(real, "unix:nlink") > 1) {
      throw new IOException(
          "its other hard links would keep the old certificate; make them symbolic links");
    }
    Files.copy(real, draft, StandardCopyOption.COPY_ATTRIBUTES);
    if (!Files.readAttributes(real, OWNERS).equals(Files.readAttributes(draft, OWNERS))) {
      throw new IOException(
          "the user "
              + System.getProperty("user.name")
              + " cannot keep its owner and group; give it to that user and one of its groups");
    }
  }

  /**
   * Writes the temporary file without following links, because root may be working in another
   * user's directory.
   */
  private static void fill(Path draft, byte[] content) throws IOException {
    PosixFileAttributeView view =
        Files.getFileAttributeView(draft, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    Set<PosixFilePermission> mode = view.readAttributes().permissions();
    view.setPermissions(Permissions.OWNER_FILE.value());
    try (FileChannel channel =
        FileChannel.open(
            draft,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING,
            LinkOption.NOFOLLOW_LINKS)) {
      Channels.newOutputStream(channel).write(content);
      view.setPermissions(mode);
      channel.force(true);
    }
  }

  private static E2dException failure(Path file, IOException e) {
    return NewFile.unusable(file, "cannot be replaced: " + FileErrors.reason(e), e);
  }
}
