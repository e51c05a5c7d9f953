package sh.crit.e2d.crypto.internal.pki;

import org.bouncycastle.asn1.x509.KeyPurposeId;

/** The kinds of certificates that a CA issues, and their permitted uses. */
enum CertificateProfile {
  /**
   * A server certificate. It is also valid for client authentication, because etcd's gRPC gateway
   * uses it to connect to its own server.
   */
  SERVER("server", true, KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth),
  /** Valid for both server and client authentication, because members connect to each other. */
  PEER("peer", true, KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth),
  CLIENT("client", false, KeyPurposeId.id_kp_clientAuth);

  private final String file;
  private final boolean hosts;

  @SuppressWarnings("ImmutableEnumChecker") // The array is a private copy, so it never changes.
  private final KeyPurposeId[] purposes;

  /**
   * @param file the name of the certificate and key files, without extension
   * @param hosts whether the certificate contains DNS names and IP addresses
   */
  CertificateProfile(String file, boolean hosts, KeyPurposeId... purposes) {
    this.file = file;
    this.hosts = hosts;
    this.purposes = purposes.clone();
  }

  String file() {
    return file;
  }

  boolean hasHosts() {
    return hosts;
  }

  KeyPurposeId[] purposes() {
    return purposes.clone();
  }
}
