package sh.crit.e2d.db.codec;

import java.util.Map;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Converts documents to bytes. A document is a map in a stable order whose values are text, {@code
 * Long}, {@code BigInteger} beyond its range, {@code Double}, {@code Boolean}, lists, and such
 * maps; null is left out. Used by several threads at once.
 */
@ConsumerType
public interface DocumentCodec {
  /**
   * The name of the codec. It is stored in each table's description, and a table can only be opened
   * with its own codec.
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
