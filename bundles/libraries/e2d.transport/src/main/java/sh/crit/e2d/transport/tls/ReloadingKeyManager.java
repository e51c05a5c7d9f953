package sh.crit.e2d.transport.tls;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the certificate and key of a client or server. They are read from their files for each
 * connection, so a renewed certificate is used without a restart. While the files are unusable, for
 * example half written, the last usable pair is kept. Thread-safe.
 *
 * <p>Java's own key managers are not used, because they need a key store, and encrypting the key
 * for it would delay the start of a node by a large fraction of a second.
 */
public final class ReloadingKeyManager extends X509ExtendedKeyManager {
  private static final Logger LOGGER = LoggerFactory.getLogger(ReloadingKeyManager.class);
  private static final String ALIAS = "own";

  private final Path certFile;
  private final Path keyFile;
  private volatile Pair current;

  /** A key and its certificate chain. */
  private record Pair(PrivateKey key, List<X509Certificate> chain) {
    /** Omits the key. */
    @Override
    public String toString() {
      return "Pair " + chain.get(0).getSubjectX500Principal();
    }
  }

  /**
   * Reads the files for the first time.
   *
   * @throws IOException as {@link PemFile#read}
   * @throws GeneralSecurityException if either file has no usable content
   */
  public ReloadingKeyManager(Path certFile, Path keyFile)
      throws IOException, GeneralSecurityException {
    this.certFile = certFile;
    this.keyFile = keyFile;
    this.current = read();
  }

  private Pair read() throws IOException, GeneralSecurityException {
    return new Pair(PemFile.read(keyFile).privateKey(), PemFile.read(certFile).chain());
  }

  @Override
  public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
    return choose(keyTypes);
  }

  @Override
  public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
    return choose(keyTypes);
  }

  /**
   * Reloads the files, and returns the alias if the key has one of the requested types. The issuers
   * that the peer requests are ignored, because the peer checks the certificate anyway.
   */
  private String choose(String... keyTypes) {
    try {
      current = read();
    } catch (IOException | GeneralSecurityException e) {
      LOGGER.warn("the previous certificate stays in use: {}", e.getMessage());
    }
    return Arrays.asList(keyTypes).contains(current.key().getAlgorithm()) ? ALIAS : null;
  }

  @Override
  public String[] getClientAliases(String keyType, Principal[] issuers) {
    return new String[] {ALIAS};
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return current.chain().toArray(X509Certificate[]::new);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return current.key();
  }

  @Override
  public String[] getServerAliases(String keyType, Principal[] issuers) {
    return new String[] {ALIAS};
  }

  @Override
  public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
    return choose(keyType);
  }

  @Override
  public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
    return choose(keyType);
  }
}
