package sh.crit.e2d.crypto.internal;

import java.net.Socket;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trusts only certificates that contain one of the cluster's public keys; TLS ensures that the
 * other side has the private key. Names, issuers and dates are ignored, so even a certificate
 * issued by the cluster's CA is rejected, and a wrong clock has no effect.
 *
 * <p>TLS versions before 1.3 are always rejected, even if the caller's sockets allow them.
 */
final class ClusterTrustManager extends X509ExtendedTrustManager {
  private static final String PROTOCOL = "TLSv1.3";

  private final Identities identities;

  ClusterTrustManager(Identities identities) {
    this.identities = identities;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check(chain, session(socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check(chain, session(socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain, engine.getHandshakeSession());
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain, engine.getHandshakeSession());
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain, null);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain, null);
  }

  /** Returns no issuers, because the peer has only one certificate to choose from. */
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }

  private boolean isOurs(byte[] publicKey) {
    return identities.all().stream()
        .map(identity -> identity.certificate().getPublicKey().getEncoded())
        .anyMatch(own -> MessageDigest.isEqual(own, publicKey));
  }

  private static SSLSession session(Socket socket) {
    return socket instanceof SSLSocket tls ? tls.getHandshakeSession() : null;
  }

  private void check(X509Certificate[] chain, SSLSession session) throws CertificateException {
    if (session == null || !PROTOCOL.equals(session.getProtocol())) {
      throw new CertificateException("the connection is not " + PROTOCOL);
    }
    if (chain == null || chain.length == 0 || !isOurs(chain[0].getPublicKey().getEncoded())) {
      throw new CertificateException("the other side does not have this cluster's CA key");
    }
  }
}
