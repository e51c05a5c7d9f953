package sh.crit.e2d.internal.crypto;

import java.util.List;
import javax.security.auth.x500.X500Principal;
import sh.crit.e2d.api.error.E2dException;

/**
 * The certificates that this node uses. If the node has the CA's key, it issues and renews
 * certificates itself. All certificates are monitored.
 *
 * <p><b>Lifecycle.</b> Registered from the start of the node if certificates are configured;
 * missing ones are issued in the background. <b>Threading.</b> Any thread. <b>Errors.</b> See the
 * methods. <b>Cancellation.</b> Local work only.
 */
public interface NodeCertificates {
  /**
   * The subject of certificates that e2d issues, by which it recognizes them later.
   *
   * @param use {@code server}, {@code peer} or {@code client}
   */
  static X500Principal subject(String use) {
    return new X500Principal("CN=e2d-" + use + ",O=e2d");
  }

  /**
   * Returns when the certificates that this node issues exist, are valid and contain the node's
   * addresses. This is fast, because it is local work.
   *
   * @throws E2dException with the reason why a certificate is missing or unusable, and the solution
   */
  void await() throws E2dException;

  /** All certificates as of the last check, at most a minute ago. */
  List<CertificateView> state();
}
