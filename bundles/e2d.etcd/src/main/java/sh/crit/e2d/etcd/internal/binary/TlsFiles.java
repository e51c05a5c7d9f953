package sh.crit.e2d.etcd.internal.binary;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.tls.PemFiles;

/**
 * The PEM files for etcd's client port or for its peer port.
 *
 * @param side the prefix of the settings: {@code server} for the client port, or {@code peer}
 * @param caCert the CA that verifies the other end's certificate, empty for none
 * @param cert the certificate; empty if this port does not use TLS
 * @param key the private key; empty exactly when {@code cert} is
 */
public record TlsFiles(String side, String caCert, String cert, String key) {
  /** Whether a certificate is configured. */
  public boolean present() {
    return !cert.isEmpty();
  }

  /**
   * Refuses a certificate without its key, a key without its certificate, and https without both.
   *
   * @throws E2dException BAD_CONFIGURATION
   */
  TlsFiles validated(String urlKey, ListenUrl url) throws E2dException {
    if (cert.isEmpty() != key.isEmpty()) {
      String missing = cert.isEmpty() ? side + "Cert" : side + "Key";
      String given = cert.isEmpty() ? side + "Key" : side + "Cert";
      throw EtcdSettings.bad(
          missing, missing + " is missing: " + given + " cannot be used without it");
    }
    if (url.https() && cert.isEmpty()) {
      throw EtcdSettings.bad(
          side + "Cert",
          urlKey + " is " + url + ", and https needs " + side + "Cert and " + side + "Key");
    }
    return this;
  }

  /**
   * Checks that the files can be read, because etcd's own error mentions neither e2d's setting nor
   * the purpose of the file.
   *
   * @throws E2dException STORAGE_UNUSABLE
   */
  public void mustBeReadable() throws E2dException {
    if (!present()) {
      return;
    }
    readable("caCert", caCert);
    readable(side + "Cert", cert);
    readable(side + "Key", key);
  }

  /**
   * Checks that another member would trust this certificate, because the CA may have been replaced
   * before the certificate.
   *
   * @throws E2dException BAD_CONFIGURATION, STORAGE_UNUSABLE
   */
  public void mustBeTrusted() throws E2dException {
    if (present()) {
      new PemFiles(caCert, cert, key).mustBeTrusted();
    }
  }

  private static void readable(String name, String file) throws E2dException {
    if (!file.isEmpty() && !Files.isReadable(Path.of(file))) {
      String what = Files.exists(Path.of(file)) ? "cannot be read by this user" : "does not exist";
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE, "etcd.start", file, name + ": file " + file + " " + what);
    }
  }

  /**
   * Returns etcd's TLS flags for this port. With a CA, the other end must present a certificate
   * that the CA has issued; without one, the connection is encrypted and no certificate is
   * requested.
   *
   * @param prefix the prefix of etcd's flags for this port: empty or {@code peer-}
   */
  public List<String> flags(String prefix) {
    List<String> flags = new ArrayList<>();
    if (present()) {
      flags.add("--" + prefix + "cert-file=" + cert);
      flags.add("--" + prefix + "key-file=" + key);
      if (!caCert.isEmpty()) {
        flags.add("--" + prefix + "trusted-ca-file=" + caCert);
        flags.add("--" + prefix + "client-cert-auth=true");
      }
    }
    return flags;
  }

  /** Whether an argument is one of {@link #flags}, or of {@link EtcdSettings#plaintextFlags}. */
  public static boolean isFlag(String argument, List<String> all) {
    return argument.matches("--(peer-)?(cert-file|key-file|trusted-ca-file|client-cert-auth)=.*")
        || (argument.startsWith(EtcdSettings.LISTEN_CLIENT + "http:") && has("--cert-file=", all))
        || (argument.startsWith(EtcdSettings.LISTEN_PEER + "http:")
            && has("--peer-cert-file=", all));
  }

  private static boolean has(String flag, List<String> all) {
    return all.stream().anyMatch(each -> each.startsWith(flag));
  }
}
