package sh.crit.e2d.db.internal.query;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Base64;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;

/**
 * The position where a page ended.
 *
 * @param revision at which all pages are read
 * @param description the revision of the table's description: after a change the same query may use
 *     another index
 * @param query distinguishes the query from others
 * @param place the position of the last row
 * @param samePlan whether all models of the table have the same plan for the query
 */
record Cursor(long revision, long description, int query, ByteString place, boolean samePlan) {
  private static final byte SAME_PLAN = 1;

  /**
   * e2db 1.0.0 refuses this form. It would look for the position in its own plan, and lose rows.
   */
  private static final byte ANY_PLAN = 2;

  private static final int HEAD = 1 + 2 * Long.BYTES + Integer.BYTES;

  String token() {
    ByteBuffer bytes = ByteBuffer.allocate(HEAD + place.size());
    bytes.put(samePlan ? SAME_PLAN : ANY_PLAN).putLong(revision).putLong(description).putInt(query);
    bytes.put(place.asReadOnlyByteBuffer());
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  static Cursor parse(String token) {
    if (token == null) {
      throw bad("is null", null);
    }
    try {
      ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(token));
      byte form = bytes.remaining() > HEAD ? bytes.get() : 0;
      if (form == SAME_PLAN || form == ANY_PLAN) {
        return new Cursor(
            bytes.getLong(),
            bytes.getLong(),
            bytes.getInt(),
            ByteString.copyFrom(bytes),
            form == SAME_PLAN);
      }
      throw bad("is not a page token", null);
    } catch (IllegalArgumentException e) {
      throw bad("is not a page token", e);
    }
  }

  void mustBeOf(Cursor other) {
    if (query != other.query || description != other.description) {
      throw bad("belongs to another query, or the table has changed since", null);
    }
  }

  /** A transaction reads at one revision. */
  void mustBeAt(long now) {
    if (revision != now) {
      throw bad("was not made in this transaction", null);
    }
  }

  private static E2dbException bad(String what, Throwable cause) {
    return new E2dbException(
        Reason.BAD_CURSOR, "", "the token " + what + "; start with the first page", cause);
  }
}
