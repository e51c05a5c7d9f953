package sh.crit.e2d.internal.crypto;

import java.util.List;
import javax.security.auth.x500.X500Principal;
import sh.crit.e2d.api.error.E2dException;

/**
 * The certificates that this node uses. If the node has the CA's key, it issues and renews
 * certificates itself. All certificates are monitored.
 *
 * <p><b>Lifecycle.</b> The service is registered from the start of the node if certificates are
 * configured; missing ones are issued in the background. <b>Threading.</b> May be called from any
 * thread. <b>Errors.</b> See the methods. <b>Cancellation.</b> Not needed, as all work is local.
 */
public interface NodeCertificates {
  /**
   * Returns the subject of a certificate that e2d issues. e2d recognizes its own certificates by
   * it.
   *
   * @param use {@code server}, {@code peer} or {@code client}
   */
  static X500Principal subject(String use) {
    return new X500Principal("CN=e2d-" + use + ",O=e2d");
  }

  /**
   * Waits until the certificates that this node issues exist, are valid and contain the node's
   * addresses. The wait is short, because all work is local.
   *
   * @throws E2dException with the reason why a certificate is missing or unusable, and the solution
   */
  void await() throws E2dException;

  /** All certificates as of the last check, at most a minute ago. */
  List<CertificateView> state();
}
