package sh.crit.e2d.snapshot.internal.config;

import java.io.IOException;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.machine.NodeMemory;

/**
 * If {@code snapshot.encryption} is not set, keeps data that was in an encrypted backup from being
 * stored unencrypted. This class only records that the data was encrypted. e2d's configuration
 * reacts by turning encryption on within seconds, and no backup is stored until then. Thread-safe.
 *
 * @param fact where the node records that the data was encrypted; empty if {@code
 *     snapshot.encryption} is set, or if this process stores no backups
 * @param hasKey whether {@code snapshot.keyFile} or {@code tls.caKey} is set
 */
public record InheritedEncryption(Optional<NodeMemory.Fact> fact, boolean hasKey) {
  /** The instance for a node that follows only its encryption setting, and inherits nothing. */
  public static final InheritedEncryption DECIDED = new InheritedEncryption(Optional.empty(), true);

  private static final String OPERATION = "snapshot.encryption";

  /** Records that the node's data comes, or is about to come, from an encrypted backup. */
  public void inherit() throws E2dException {
    if (fact.isEmpty() || !hasKey) {
      return;
    }
    try {
      synchronized (InheritedEncryption.class) {
        fact.get().keep("true");
      }
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.FAILED,
          OPERATION,
          "",
          "this node cannot record that its backups must be encrypted: %s; set snapshot.encryption"
              .formatted(FileErrors.fileAndReason(e)),
          e);
    }
  }

  /** Whether the data must be encrypted, although the configuration does not say so yet. */
  public boolean isDue(boolean wasEncrypted) {
    return fact.isPresent() && (wasEncrypted || fact.get().recall().isPresent());
  }

  /**
   * Throws if the data must be encrypted, but the configuration has not turned encryption on yet.
   *
   * @param wasEncrypted whether the data is known to be in an encrypted backup at this URL
   */
  public void requireInForce(String url, boolean wasEncrypted) throws E2dException {
    if (!isDue(wasEncrypted)) {
      return;
    }
    if (!hasKey) {
      throw new E2dException(
          ErrorCode.BAD_CONFIGURATION,
          OPERATION,
          url,
          url
              + ": the cluster has encrypted backups, but this node has no key; set snapshot.keyFile or tls.caKey, or set snapshot.encryption to false");
    }
    inherit();
    throw new E2dException(
        ErrorCode.REFUSED_FOR_NOW,
        OPERATION,
        url,
        url + ": the data was in encrypted backups, so this node is turning encryption on");
  }
}
