package sh.crit.e2d.db.internal.query;

import com.google.protobuf.ByteString;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;

/**
 * The position where a page of a query ended. Callers receive it as a page token.
 *
 * @param revision the revision at which all pages are read
 * @param description the revision of the table's description; after the description changes, the
 *     same query may use another index
 * @param query a fingerprint that distinguishes the query from others
 * @param rows the count and hash of the rows up to this position
 * @param connections the IDs of the etcd connections that have read or verified these rows. Any
 *     other connection must verify them, because the cluster may have been restored
 * @param place the position of the last row
 */
record Cursor(
    long revision,
    long description,
    int query,
    PagedRows rows,
    List<Integer> connections,
    ByteString place) {
  /**
   * The version of the token format. Tokens in earlier formats cannot be verified, and e2db 1.0.0
   * refuses tokens in this format.
   */
  private static final byte FORM = 3;

  /** Limits a token's length. A connection whose ID does not fit has to verify the rows again. */
  private static final int MAX_CONNECTIONS = 255;

  private static final int HEAD = 2 + 4 * Long.BYTES + Integer.BYTES;

  String token() {
    ByteBuffer bytes =
        ByteBuffer.allocate(HEAD + connections.size() * Integer.BYTES + place.size());
    bytes.put(FORM).putLong(revision).putLong(description).putInt(query);
    bytes.putLong(rows.count()).putLong(rows.hash()).put((byte) connections.size());
    connections.forEach(bytes::putInt);
    bytes.put(place.asReadOnlyByteBuffer());
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  static Cursor parse(String token) {
    if (token == null) {
      throw bad("is null", null);
    }
    try {
      ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(token));
      if (bytes.get() != FORM) {
        throw bad("is not a page token of this version of e2db", null);
      }
      Cursor cursor =
          new Cursor(
              bytes.getLong(),
              bytes.getLong(),
              bytes.getInt(),
              new PagedRows(bytes.getLong(), bytes.getLong()),
              IntStream.range(0, Byte.toUnsignedInt(bytes.get()))
                  .mapToObj(i -> bytes.getInt())
                  .toList(),
              ByteString.copyFrom(bytes));
      if (cursor.revision < 1 || cursor.rows.count() < 1 || cursor.place.isEmpty()) {
        throw bad("is not a page token", null);
      }
      return cursor;
    } catch (IllegalArgumentException | BufferUnderflowException e) {
      throw bad("is not a page token", e);
    }
  }

  List<Integer> connectionsWith(int connection) {
    return Stream.concat(Stream.of(connection), connections.stream())
        .distinct()
        .limit(MAX_CONNECTIONS)
        .toList();
  }

  void mustBeOf(int otherQuery, long otherDescription) {
    if (query != otherQuery || description != otherDescription) {
      throw bad("belongs to another query, or the table has changed since", null);
    }
  }

  /**
   * Rejects this cursor unless it is at the given revision, because a transaction reads everything
   * at one revision.
   */
  void mustBeAt(long now) {
    if (revision != now) {
      throw bad("was not made in this transaction", null);
    }
  }

  static E2dbException bad(String what, Throwable cause) {
    return new E2dbException(
        Reason.BAD_CURSOR, "", "the token " + what + "; start with the first page", cause);
  }
}
