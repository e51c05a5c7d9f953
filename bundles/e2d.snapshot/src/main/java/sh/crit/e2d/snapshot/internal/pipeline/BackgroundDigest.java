package sh.crit.e2d.snapshot.internal.pipeline;

import java.io.IOException;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import sh.crit.e2d.common.files.Sha256;

/**
 * Hashes the bytes written to it, on another thread. A backup needs the hash of its database and
 * usually that of its object, and hashing takes most of the time on CPUs without SHA instructions.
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
