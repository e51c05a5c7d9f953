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
   * Returns the values of a field: none if it is null, and all elements if it is a list.
   *
   * @param name the field's name in JSON and CBOR; empty for a message that only protobuf has
   * @param number the field's number in protobuf
   */
  List<Item> get(String name, int number);

  /** The entries of a map. */
  List<Map.Entry<String, Item>> entries();

  /** A string, or the digits of a number. */
  String text();

  /** The encoded content. */
  ByteBuffer bytes();
}
