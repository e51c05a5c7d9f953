package sh.crit.e2d.db.internal.query;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The rows that a paged query has returned or skipped so far.
 *
 * @param hash a hash of the rows' stored bytes, which do not depend on the application's model. The
 *     hash is cryptographic, because it is part of the page token, which applications hand to their
 *     clients
 */
record PagedRows(long count, long hash) {
  static final PagedRows NONE = new PagedRows(0, 0);

  PagedRows plus(Execution.Placed row) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(ByteBuffer.allocate(Long.BYTES).putLong(hash).array());
      digest.update(row.place().asReadOnlyByteBuffer());
      digest.update(row.row().stored().asReadOnlyByteBuffer());
      return new PagedRows(count + 1, ByteBuffer.wrap(digest.digest()).getLong());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
