package sh.crit.e2d.internal.etcd.client;

import java.security.cert.X509Certificate;
import java.time.Duration;
import sh.crit.e2d.api.error.E2dException;

/**
 * Checks what etcd's users and roles allow.
 *
 * <p><b>Lifecycle, threading, errors, cancellation</b> as {@link EtcdCluster}. Each call needs a
 * quorum.
 */
public interface EtcdUsers {
  /**
   * Whether etcd lets the owner of a certificate read all keys. This is true while authentication
   * is disabled. It is also true if the common name is a user with the role root, or with a role in
   * which one permission covers reading all keys. It is never true for a certificate that etcd is
   * configured to reject.
   *
   * @param client a certificate issued by the cluster's CA, which the caller has verified
   */
  boolean readsAllKeys(String endpoint, X509Certificate client, Duration deadline)
      throws E2dException;
}
