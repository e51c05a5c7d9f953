package sh.crit.e2d.snapshot.internal.pipeline;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.DigestOutputStream;
import java.security.MessageDigest;

/**
 * A digest that is calculated on another thread. A backup needs the hashes of its database and
 * mostly of its object, which take most of the time on processors without SHA instructions.
 */
final class BackgroundDigest extends MessageDigest {
  private final MessageDigest digest;
  private final OutputStream hashing;

  BackgroundDigest(MessageDigest digest) {
    super(digest.getAlgorithm());
    this.digest = digest;
    hashing = new BackgroundOutput(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
  }

  @Override
  protected void engineUpdate(byte input) {
    engineUpdate(new byte[] {input}, 0, 1);
  }

  @Override
  protected void engineUpdate(byte[] input, int offset, int length) {
    try {
      hashing.write(input, offset, length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private MessageDigest finished() {
    try {
      hashing.flush();
      return digest;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  protected byte[] engineDigest() {
    return finished().digest();
  }

  /** Returns a copy that is calculated on the caller's thread. */
  @Override
  public Object clone() throws CloneNotSupportedException {
    return finished().clone();
  }

  @Override
  protected void engineReset() {
    finished().reset();
  }
}
