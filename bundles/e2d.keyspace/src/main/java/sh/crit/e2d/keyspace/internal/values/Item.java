package sh.crit.e2d.keyspace.internal.values;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * A part of a stored Kubernetes object in protobuf, JSON or CBOR. It is parsed only on demand.
 * Damaged input causes an IllegalArgumentException or a BufferUnderflowException.
 */
interface Item {
  /**
   * Returns the values of a field: none if it is null, and all elements if it is a list.
   *
   * @param name the field's name in JSON and CBOR; empty if the field exists only in protobuf
   * @param number the field's number in protobuf
   */
  List<Item> get(String name, int number);

  /** The entries of a map. */
  List<Map.Entry<String, Item>> entries();

  /** Returns this item as text: a string's content, or a number's digits. */
  String text();

  /** The encoded content. */
  ByteBuffer bytes();
}
