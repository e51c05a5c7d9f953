package sh.crit.e2d.keyspace.internal.values;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * A part of a value in one of the API server's encodings, which is parsed only on demand. Damaged
 * input causes an IllegalArgumentException or a BufferUnderflowException.
 */
interface Item {
  /**
   * The values of a field: none for null, and all elements of a list.
   *
   * @param name its name in JSON and CBOR; empty for a message that only protobuf has
   * @param number its number in protobuf
   */
  List<Item> get(String name, int number);

  /** The entries of a map. */
  List<Map.Entry<String, Item>> entries();

  /** A string, or the digits of a number. */
  String text();

  /** The encoded content. */
  ByteBuffer bytes();
}
