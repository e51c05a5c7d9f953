package sh.crit.e2d.internal.crypto;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;

/**
 * Encrypts backups with keys derived from the cluster's CA key, opens them again, and hashes them.
 * All work in one pass and in memory that does not depend on the size.
 *
 * <p><b>Lifecycle.</b> Stateless; a key file is read at each call and not kept. <b>Threading.</b>
 * Any thread; each stream belongs to one thread at a time. <b>Errors.</b> {@link E2dException} for
 * a key file as in {@link ClusterKeys}; {@link UnusableObjectException} for an object: WRONG_KEY,
 * SNAPSHOT_DAMAGED or SNAPSHOT_UNSUPPORTED; other {@link IOException}s are those of the stream
 * below. <b>Cancellation.</b> Close the stream.
 */
public interface SnapshotCipher {
  /**
   * A new SHA-256 digest for verifying backups. It gives the same result as the JDK's, with the
   * fastest implementation on this machine. For small data the JDK's is sufficient.
   */
  MessageDigest sha256();

  /**
   * An id of a key that reveals nothing about it. Equal keys have the same id in any encoding.
   *
   * @param caKey PEM file as in {@link ClusterKeys#derive}
   * @return 32 hexadecimal digits
   */
  String keyId(Path caKey) throws E2dException;

  /**
   * The ids of all keys in a file, beginning with {@link #keyId}. Objects in {@link
   * SealFormat#SEALED} can be opened if they were encrypted with any of them.
   */
  List<String> keyIds(Path caKey) throws E2dException;

  /**
   * Encrypts into {@link SealFormat#SEALED}.
   *
   * @param caKey PEM file as in {@link ClusterKeys#derive}
   * @param to receives the object; flushed at the end, never closed
   */
  FinishingOutputStream seal(Path caKey, OutputStream to) throws E2dException, IOException;

  /**
   * Encrypts like {@link #seal}, and pads the object so that it reveals the size of its content
   * only roughly. This is meant for compressed content, whose size reveals something about the
   * data.
   */
  FinishingOutputStream sealPadded(Path caKey, OutputStream to) throws E2dException, IOException;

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
   * Opens an object. The stream returns {@code -1} only at the end of a complete object; in every
   * other case reading fails with an exception, also when it is repeated.
   *
   * <p>All bytes from {@link SealFormat#SEALED} are authenticated. With {@link SealFormat#E2D}
   * <b>nothing may be used before the end was reached</b>, because its only authentication code is
   * at the end. Write to a temporary file and use that after {@code -1}.
   *
   * <p>{@link SealFormat#E2D} contains no key id: a damaged object also causes WRONG_KEY, and only
   * the first key of a file is tried.
   *
   * @param format the result of {@link SealFormat#of} for the object's first bytes
   * @param caKey PEM file as in {@link ClusterKeys#derive}
   * @param object name for messages
   * @param sealed the object from its first byte; read to its end, never closed
   */
  OpenedInputStream open(SealFormat format, Path caKey, String object, InputStream sealed)
      throws E2dException, IOException;
}
