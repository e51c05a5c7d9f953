package sh.crit.e2d.crypto.internal;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/** Presents the cluster's current TLS certificate on both client and server connections. */
final class ClusterKeyManager extends X509ExtendedKeyManager {
  private static final String ALIAS = "e2d";
  private static final String TYPE = "EC";

  private final Identities identities;

  ClusterKeyManager(Identities identities) {
    this.identities = identities;
  }

  @Override
  public String[] getClientAliases(String keyType, Principal[] issuers) {
    return TYPE.equals(keyType) ? new String[] {ALIAS} : new String[0];
  }

  @Override
  public String[] getServerAliases(String keyType, Principal[] issuers) {
    return getClientAliases(keyType, issuers);
  }

  @Override
  public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
    return choose(keyTypes);
  }

  @Override
  public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
    return choose(keyType);
  }

  @Override
  public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
    return choose(keyTypes);
  }

  @Override
  public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
    return choose(keyType);
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return new X509Certificate[] {identities.own().certificate()};
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return identities.own().privateKey();
  }

  private static String choose(String... keyTypes) {
    return Arrays.asList(keyTypes).contains(TYPE) ? ALIAS : null;
  }
}
