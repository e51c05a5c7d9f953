package sh.crit.e2d.snapshot.internal.pipeline;

import java.io.IOException;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import sh.crit.e2d.common.files.Sha256;

/**
 * An output stream that hashes its bytes on another thread. A backup needs the hash of its
 * database, and usually that of the stored object too. On CPUs without SHA instructions, hashing
 * takes most of a backup's time.
 */
final class BackgroundDigest extends BackgroundOutput {
  private final MessageDigest digest;

  BackgroundDigest(MessageDigest digest) {
    super(new DigestOutputStream(nullOutputStream(), digest));
    this.digest = digest;
  }

  /**
   * Returns the hash of all bytes so far, in hexadecimal digits. More bytes may be written later.
   */
  String hex() throws IOException {
    flush();
    return Sha256.hex(Sha256.copy(digest).digest());
  }
}
