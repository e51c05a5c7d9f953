package sh.crit.e2d.etcd.internal.binary;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.transport.tls.PemFile;

/**
 * Keeps converted copies of the PEM files that etcd cannot parse, because Go accepts fewer formats
 * than e2d. Files that etcd can parse have no copy. etcd reads certificates and keys again for each
 * connection, so the copies are kept up to date.
 */
public final class PemCopies {
  private static final Logger LOGGER = LoggerFactory.getLogger(PemCopies.class);

  private final Path directory;

  /**
   * @param directory where the copies are stored; it is created with the first copy
   */
  public PemCopies(Path directory) {
    this.directory = directory;
  }

  /** Converts the part of a PEM file that etcd reads: the CAs, the certificate chain or the key. */
  private interface Part {
    /** Returns the text in a form that Go can read; empty if the file needs no conversion. */
    Optional<String> of(PemFile file) throws GeneralSecurityException;
  }

  /** Returns the files to start etcd with: a copy where one is needed, or else the original. */
  TlsFiles forStart(TlsFiles side) {
    return side.present() ? each(side, true) : side;
  }

  /** Updates the copies that a running etcd reads from their originals. */
  public void refresh(TlsFiles side) {
    if (side.present() && Files.isDirectory(directory)) {
      each(side, false);
    }
  }

  private TlsFiles each(TlsFiles side, boolean starts) {
    return new TlsFiles(
        side.side(),
        side.caCert().isEmpty()
            ? ""
            : file(side.caCert(), side.side() + "-ca.crt", PemFile::casForGo, starts),
        file(side.cert(), side.side() + ".crt", PemFile::chainForGo, starts),
        file(side.key(), side.side() + ".key", PemFile::keyForGo, starts));
  }

  private String file(String original, String name, Part part, boolean starts) {
    Path copy = directory.resolve(name);
    try {
      if (!starts && !Files.exists(copy)) {
        return original;
      }
      Path source = Path.of(original);
      Optional<String> text = part.of(PemFile.read(source));
      if (starts && text.isEmpty()) {
        Files.deleteIfExists(copy);
        return original;
      }
      // A running etcd keeps reading the copy, so update it even if the original no longer needs
      // conversion.
      String content = text.isPresent() ? text.get() : Files.readString(source, ISO_8859_1);
      if (!Files.exists(copy) || !Files.readString(copy).equals(content)) {
        DurableFile.replace(copy, content);
      }
      Files.setPosixFilePermissions(copy, Files.getPosixFilePermissions(source));
      return copy.toString();
    } catch (IOException | GeneralSecurityException e) {
      // Fall back to the original. If etcd cannot read it either, its own message explains why it
      // exits.
      String instead = starts ? "etcd reads it itself" : "etcd continues with its copy";
      LOGGER.warn("{}; {}", e.getMessage(), instead);
      return original;
    }
  }
}
