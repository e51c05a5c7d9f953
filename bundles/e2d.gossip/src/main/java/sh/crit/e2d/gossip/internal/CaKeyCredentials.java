package sh.crit.e2d.gossip.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.crypto.ClusterKeys;

/** Gossip credentials that are derived from the CA's private keys. Used by one thread at a time. */
final class CaKeyCredentials implements GossipCredentials {
  private static final String PURPOSE = "gossip";
  private static final int FINGERPRINT_BYTES = 16;

  private final Path file;
  private final Keys keys;
  private Set<String> accepted = Set.of();
  private String checked = "";

  /** Looks up the OSGi service that derives the credentials, which may be temporarily missing. */
  interface Keys {
    ClusterKeys service() throws E2dException;
  }

  CaKeyCredentials(Path file, Keys keys) {
    this.file = file;
    this.keys = keys;
  }

  @Override
  public Optional<SSLContext> load() throws E2dException {
    checked = version();
    accepted = fingerprints();
    return Optional.of(keys.service().mutualTls(file, PURPOSE));
  }

  /**
   * {@inheritDoc}
   *
   * <p>Returns false if the file has none of the previous keys. The file was then replaced too
   * early: peers still use those keys, so existing connections are kept.
   */
  @Override
  public boolean isWithdrawn() {
    String now = version();
    if (now.equals(checked)) {
      return false;
    }
    try {
      Set<String> left = fingerprints();
      checked = now;
      return !left.containsAll(accepted) && left.stream().anyMatch(accepted::contains);
    } catch (E2dException e) {
      // The next call reads the file again. Until then, new connections use the keys that were read
      // last.
      return false;
    }
  }

  private Set<String> fingerprints() throws E2dException {
    return keys.service().deriveAll(file, PURPOSE + "/fingerprint", FINGERPRINT_BYTES).stream()
        .map(HexFormat.of()::formatHex)
        .collect(Collectors.toSet());
  }

  /** Returns a stamp that differs when the file was changed or replaced. */
  private String version() {
    try {
      BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
      return found.fileKey() + " " + found.lastModifiedTime() + " " + found.size();
    } catch (IOException e) {
      return "";
    }
  }
}
