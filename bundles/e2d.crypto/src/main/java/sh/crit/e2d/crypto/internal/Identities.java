package sh.crit.e2d.crypto.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;

/**
 * The TLS identities that are derived from the keys in the CA key file. This node presents the
 * first identity and trusts all of them. A change of the file takes effect with the next
 * connection, so that the CA can be replaced on running nodes. If the file cannot be read, the
 * previous identities stay valid. Thread-safe.
 */
final class Identities {
  private static final Logger LOG = LoggerFactory.getLogger(Identities.class);

  private final Path file;
  private final Source source;
  private String version;
  private List<ClusterIdentity> identities;

  /** Derives the identities from the current file. */
  interface Source {
    /** Reads the file; returns at least one identity. */
    List<ClusterIdentity> load() throws E2dException;
  }

  private Identities(Path file, Source source, String version, List<ClusterIdentity> first) {
    this.file = file;
    this.source = source;
    this.version = version;
    this.identities = List.copyOf(first);
  }

  /** Loads the identities. Unlike a later reload, this fails if the file is invalid. */
  static Identities of(Path file, Source source) throws E2dException {
    String version = version(file);
    return new Identities(file, source, version, source.load());
  }

  ClusterIdentity own() {
    return all().get(0);
  }

  synchronized List<ClusterIdentity> all() {
    String now = version(file);
    if (!now.equals(version)) {
      version = now;
      try {
        identities = List.copyOf(source.load());
        LOG.info("{} has changed: {} keys are accepted from now on", file, identities.size());
      } catch (E2dException e) {
        LOG.warn("{} has changed, but the previous keys stay in use: {}", file, e.getMessage());
      }
    }
    return identities;
  }

  /** Identifies the file's content by inode, time and size; empty if it cannot be read. */
  private static String version(Path file) {
    try {
      BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
      return found.fileKey() + " " + found.lastModifiedTime() + " " + found.size();
    } catch (IOException e) {
      return "";
    }
  }
}
