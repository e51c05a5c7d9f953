package sh.crit.e2d.db.codec;

import java.util.Map;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Converts documents to bytes and back. A document is a row as a map of its fields, in a stable
 * order. The values are strings, {@code Long}, {@code BigInteger} (for integers that do not fit a
 * long), {@code Double}, {@code Boolean}, lists, and nested maps. Null values are omitted.
 * Implementations must be thread-safe.
 */
@ConsumerType
public interface DocumentCodec {
  /**
   * Returns the codec's name. The name is stored with each table's schema, and a table can only be
   * opened with the codec that it was created with.
   */
  String name();

  /** Encodes a document. */
  byte[] encode(Map<String, Object> document);

  /**
   * Decodes a document.
   *
   * @throws IllegalArgumentException if this codec did not write the bytes
   */
  Map<String, Object> decode(byte[] bytes);

  /** JSON in UTF-8 without spaces, which etcdctl and jq can show. */
  static DocumentCodec json() {
    return sh.crit.e2d.db.internal.codec.JsonCodec.INSTANCE;
  }
}
