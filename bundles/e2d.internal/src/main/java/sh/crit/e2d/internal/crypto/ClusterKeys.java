package sh.crit.e2d.internal.crypto;

import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLContext;
import sh.crit.e2d.api.error.E2dException;

/**
 * Derives secrets from the cluster's CA key. Everybody who has that key gets the same secrets.
 *
 * <p><b>Lifecycle.</b> Stateless. <b>Threading.</b> May be called from any thread. <b>Errors.</b>
 * {@link E2dException} with BAD_CONFIGURATION for a file without a private key, STORAGE_UNUSABLE
 * for one that cannot be read; the message includes the file's name, but never its content.
 * <b>Cancellation.</b> Not needed, as all work is local.
 */
public interface ClusterKeys {
  /**
   * Derives a secret from the CA's private key. The result does not depend on the key's encoding.
   *
   * @param caKey a PEM file with an RSA or EC key, in PKCS#1, SEC1 or PKCS#8
   * @param purpose a label such as {@code gossip}; each purpose gets a different secret
   * @param length the length of the secret in bytes, 1 to 255 × 32
   */
  byte[] derive(Path caKey, String purpose, int length) throws E2dException;

  /**
   * Like {@link #derive}, but for each private key in the file. The first key is the one in use;
   * the others are accepted as well during a key rotation.
   *
   * @return at least one secret, in the order of the keys in the file
   */
  List<byte[]> deriveAll(Path caKey, String purpose, int length) throws E2dException;

  /**
   * Returns a mutual TLS 1.3 context that trusts the other side only if it proves that it has one
   * of the CA keys in the file; this side uses the first key. A certificate issued by the CA is not
   * enough. A change of the file takes effect with the next connection.
   *
   * @param caKey as in {@link #derive}
   * @param purpose as in {@link #derive}
   */
  SSLContext mutualTls(Path caKey, String purpose) throws E2dException;
}
