package sh.crit.e2d.internal.crypto;

import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLContext;
import sh.crit.e2d.api.error.E2dException;

/**
 * Derives secrets from the cluster's CA key, the same for everybody who has that key.
 *
 * <p><b>Lifecycle.</b> Stateless. <b>Threading.</b> Any thread. <b>Errors.</b> {@link E2dException}
 * with BAD_CONFIGURATION for a file without a private key, STORAGE_UNUSABLE for one that cannot be
 * read; the message names the file and never its content. <b>Cancellation.</b> Local work only.
 */
public interface ClusterKeys {
  /**
   * Derives a secret from the CA's private key, the same whatever PEM encoding the key is in.
   *
   * @param caKey PEM file, PKCS#1, SEC1 or PKCS#8, RSA or EC
   * @param purpose separates the uses of the key, for example {@code gossip}
   * @param length bytes wanted, 1 to 255 × 32
   */
  byte[] derive(Path caKey, String purpose, int length) throws E2dException;

  /**
   * Like {@link #derive}, for each private key of the file: the first one is in use, the others are
   * accepted as well while the key is being replaced.
   *
   * @return at least one, in the order of the file
   */
  List<byte[]> deriveAll(Path caKey, String purpose, int length) throws E2dException;

  /**
   * A mutual TLS 1.3 context that trusts the other side only if it proves that it has one of the CA
   * keys in the file; this side uses the first key. Certificates issued by the CA are not accepted.
   * A change of the file takes effect with the next connection.
   *
   * @param caKey as in {@link #derive}
   * @param purpose as in {@link #derive}
   */
  SSLContext mutualTls(Path caKey, String purpose) throws E2dException;
}
