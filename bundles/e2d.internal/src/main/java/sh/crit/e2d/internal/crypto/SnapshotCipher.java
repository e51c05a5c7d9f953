package sh.crit.e2d.internal.crypto;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;

/**
 * Encrypts and decrypts backups, and hashes them. Each operation takes one pass and a constant
 * amount of memory. An "object" is an encrypted file in the backup store.
 *
 * <p><b>Lifecycle.</b> Stateless; a key file is read at each call and not kept. <b>Threading.</b>
 * May be called from any thread; each stream belongs to one thread at a time. <b>Errors.</b> {@link
 * E2dException} for a key file as in {@link ClusterKeys}; {@link UnusableObjectException} for an
 * object: WRONG_KEY, SNAPSHOT_DAMAGED or SNAPSHOT_UNSUPPORTED; other {@link IOException}s come from
 * the underlying stream. <b>Cancellation.</b> Close the stream.
 */
public interface SnapshotCipher {
  /**
   * Returns a new SHA-256 digest for verifying backups, using the fastest implementation on this
   * machine. For small data the JDK's digest, which gives the same result, is sufficient.
   */
  MessageDigest sha256();

  /** Derives a backup key from the decoded bytes of a line of {@code snapshot.keyFile}. */
  BackupKey keyOf(byte[] line);

  /**
   * Derives a backup key from each private key of a CA, in the order of the file. The result does
   * not depend on the file's encoding.
   *
   * @param caKey PEM file as in {@link ClusterKeys#derive}
   */
  List<BackupKey> keysOf(Path caKey) throws E2dException;

  /**
   * Encrypts into {@link SealFormat#SEALED}.
   *
   * @param to receives the object; flushed at the end, never closed
   */
  FinishingOutputStream seal(BackupKey key, OutputStream to) throws IOException;

  /**
   * Encrypts like {@link #seal}, and pads the object so that it reveals the size of its content
   * only roughly. This is meant for compressed content, whose size reveals something about the
   * data.
   */
  FinishingOutputStream sealPadded(BackupKey key, OutputStream to) throws IOException;

  /**
   * Encrypts into {@link SealFormat#E2D}, for readers that know no other format. Writing more or
   * fewer bytes than announced causes an {@link IOException}, at the latest in {@code finish}.
   *
   * @param caKey PEM file with an RSA key; this format supports no other type
   * @param plainBytes how many bytes will be written; the format needs this at the beginning
   * @param to receives the object; flushed at the end, never closed
   */
  FinishingOutputStream sealAsE2d(Path caKey, long plainBytes, OutputStream to)
      throws E2dException, IOException;

  /**
   * Decrypts an object in {@link SealFormat#SEALED}. Every byte is authenticated before it is
   * returned. The stream returns {@code -1} only at the end of a complete object. If the object is
   * not complete, reading throws an exception, and so does every further read.
   *
   * @param candidates the keys among which the object's header selects
   * @param object the object's name, for messages
   * @param sealed the object from its first byte; read to its end, never closed
   */
  OpenedInputStream open(List<BackupKey> candidates, String object, InputStream sealed)
      throws IOException;

  /**
   * Decrypts an object in {@link SealFormat#E2D}, like {@link #open}. <b>Nothing may be used before
   * the end was reached</b>, because the only authentication code is at the end. Write to a
   * temporary file and use that after {@code -1}.
   *
   * <p>The format contains no key ID, so a damaged object also causes WRONG_KEY, and only the first
   * key of the file is tried.
   *
   * @param caKey PEM file with an RSA key
   */
  OpenedInputStream openE2d(Path caKey, String object, InputStream sealed)
      throws E2dException, IOException;
}
