package sh.crit.e2d.etcd.internal.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.transport.tls.PemFile;

/**
 * The certificates for an etcd that only this node may call. They are kept in files, because that
 * etcd outlives e2d.
 */
public record PrivatePortKeys(Path directory) {

  /** Replaces all files by a new key and its certificate. */
  public void renew() throws IOException {
    FileTree.delete(directory);
    Files.createDirectories(directory, Permissions.OWNER_DIRECTORY);
    try {
      OwnPair.make().write(directory);
    } catch (GeneralSecurityException e) {
      throw new IOException("no certificate can be created: " + e.getMessage(), e);
    }
  }

  /** Returns the PEM files that both etcd and e2d present. They identify the user {@code root}. */
  public PemFiles own() {
    String certificate = directory.resolve(OwnPair.CERTIFICATE_FILE).toString();
    return new PemFiles(certificate, certificate, directory.resolve(OwnPair.KEY_FILE).toString());
  }

  /**
   * Returns the PEM files for calls on behalf of a client, so that etcd applies that client's
   * permissions.
   *
   * @param user the common name in the client's certificate; empty if the client has none
   */
  public PemFiles of(String user) throws IOException {
    PemFiles own = own();
    if (user.equals(OwnPair.ROOT)) {
      return own;
    }
    Path file = directory.resolve(Sha256.of(user.getBytes(UTF_8)) + ".crt");
    try {
      if (Files.notExists(file)) {
        KeyPair pair =
            new KeyPair(
                PemFile.read(Path.of(own.cert())).chain().get(0).getPublicKey(),
                PemFile.read(Path.of(own.key())).privateKey());
        DurableFile.replaceUnsynced(file, OwnPair.certify(user, pair));
      }
    } catch (GeneralSecurityException e) {
      throw new IOException("no certificate can be created: " + e.getMessage(), e);
    }
    return new PemFiles(own.caCert(), file.toString(), own.key());
  }
}
