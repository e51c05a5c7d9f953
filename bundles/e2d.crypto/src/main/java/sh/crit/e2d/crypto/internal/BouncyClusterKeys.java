package sh.crit.e2d.crypto.internal;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.osgi.service.component.annotations.Component;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.crypto.internal.seal.Hkdf;
import sh.crit.e2d.internal.crypto.ClusterKeys;

/**
 * Derives secrets with HKDF-SHA256 from the CA key. Every node with the key file, in any encoding,
 * gets the same secrets; the CA's certificate is not sufficient.
 */
@Component(service = ClusterKeys.class)
public final class BouncyClusterKeys implements ClusterKeys {
  private static final byte[] SALT = "e2d cluster keys 1".getBytes(StandardCharsets.US_ASCII);

  /** Appended to the purpose, so that the TLS key differs from other secrets of that purpose. */
  private static final String TLS = "/tls-p256";

  private static final int MAX = 255 * 32;
  private static final int SESSIONS = 64;

  @Override
  public byte[] derive(Path caKey, String purpose, int length) throws E2dException {
    return derive(PrivateKeyFile.read(caKey), caKey, purpose, length);
  }

  @Override
  public List<byte[]> deriveAll(Path caKey, String purpose, int length) throws E2dException {
    List<byte[]> all = new ArrayList<>();
    for (AsymmetricKeyParameter key : PrivateKeyFile.readAll(caKey)) {
      all.add(derive(key, caKey, purpose, length));
    }
    return all;
  }

  private static byte[] derive(AsymmetricKeyParameter key, Path caKey, String purpose, int length)
      throws E2dException {
    if (length < 1 || length > MAX) {
      throw new IllegalArgumentException(length + " bytes cannot be derived");
    }
    byte[] canonical =
        CanonicalKey.of(key)
            .orElseThrow(() ->
                PrivateKeyFile.bad(
                    caKey, "holds a key of another type than RSA, EC or Ed25519", null));
    return Hkdf.derive(canonical, SALT, purpose.getBytes(StandardCharsets.UTF_8), length);
  }

  /**
   * {@inheritDoc}
   *
   * <p>The context requires TLS 1.3. A server must request the client's certificate itself ({@code
   * setNeedClientAuth}), because a context cannot do that.
   */
  @Override
  public SSLContext mutualTls(Path caKey, String purpose) throws E2dException {
    Identities identities =
        Identities.of(
            caKey,
            () ->
                deriveAll(caKey, purpose + TLS, ClusterIdentity.SEED_BYTES).stream()
                    .map(ClusterIdentity::of)
                    .toList());
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(
          new KeyManager[] {new ClusterKeyManager(identities)},
          new TrustManager[] {new ClusterTrustManager(identities)},
          null);
      context.getServerSessionContext().setSessionCacheSize(SESSIONS);
      context.getClientSessionContext().setSessionCacheSize(SESSIONS);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has TLS 1.3", e);
    }
  }
}
