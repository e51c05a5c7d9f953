package sh.crit.e2d.transport.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Builds Java's TLS objects for connections that are configured with PEM files. */
public final class TlsClient {
  // The object identifiers of extended key usages.
  public static final String ANY_USAGE = "2.5.29.37.0";
  public static final String SERVER_USAGE = "1.3.6.1.5.5.7.3.1";
  public static final String CLIENT_USAGE = "1.3.6.1.5.5.7.3.2";

  private TlsClient() {}

  /**
   * Trusts the certificates in a file.
   *
   * @throws IOException as {@link PemFile#read}
   * @throws GeneralSecurityException if it has no certificates
   */
  public static TrustManagerFactory trust(Path cas) throws IOException, GeneralSecurityException {
    return trust(PemFile.read(cas).certificates());
  }

  /** Trusts these certificates. */
  public static TrustManagerFactory trust(List<X509Certificate> cas)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    int number = 0;
    for (X509Certificate certificate : cas) {
      store.setCertificateEntry("ca-" + number++, certificate);
    }
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory;
  }

  /** Trusts these certificates, and the CAs that Java trusts. */
  public static TrustManagerFactory trustBesideSystem(List<X509Certificate> own)
      throws IOException, GeneralSecurityException {
    TrustManagerFactory system =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    system.init((KeyStore) null);
    List<X509Certificate> all = new ArrayList<>(own);
    all.addAll(List.of(((X509TrustManager) system.getTrustManagers()[0]).getAcceptedIssuers()));
    return trust(all);
  }

  /**
   * Creates a context.
   *
   * @param identity the client's certificate and key, null for none
   * @param trust null for the CAs that Java trusts
   */
  public static SSLContext context(KeyManager identity, TrustManagerFactory trust)
      throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        identity == null ? null : new KeyManager[] {identity},
        trust == null ? null : trust.getTrustManagers(),
        null);
    return context;
  }

  /** Whether the certificate in a file is valid for servers, but not for clients. */
  public static boolean isForServersOnly(Path certificate) {
    try {
      List<String> usages = PemFile.read(certificate).chain().get(0).getExtendedKeyUsage();
      return usages != null
          && usages.contains(SERVER_USAGE)
          && !usages.contains(CLIENT_USAGE)
          && !usages.contains(ANY_USAGE);
    } catch (IOException | GeneralSecurityException e) {
      // Ignore the error: either the certificate has not been issued yet, or the code that uses the
      // file will report the problem.
      return false;
    }
  }
}
