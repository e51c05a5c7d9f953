package sh.crit.e2d.keyspace.internal.values;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A protobuf message, string or integer. Kubernetes objects use no other types. */
final class ProtobufItem implements Item {
  private final ByteBuffer content;

  ProtobufItem(ByteBuffer content) {
    this.content = content.slice();
  }

  @Override
  public List<Item> get(String name, int number) {
    List<Item> found = new ArrayList<>();
    ByteBuffer in = bytes();
    while (in.hasRemaining()) {
      long tag = varint(in);
      long argument = varint(in);
      boolean integer = (tag & 7) == 0;
      if (!integer && ((tag & 7) != 2 || argument < 0 || argument > in.remaining())) {
        throw new IllegalArgumentException("not a Kubernetes message");
      }
      if (tag >>> 3 == number) {
        found.add(
            new ProtobufItem(
                integer
                    ? StandardCharsets.UTF_8.encode(Long.toString(argument))
                    : in.slice(in.position(), (int) argument)));
      }
      in.position(in.position() + (integer ? 0 : (int) argument));
    }
    return found;
  }

  /**
   * Returns this message as a single map entry, because protobuf encodes a map as one message per
   * entry.
   */
  @Override
  public List<Map.Entry<String, Item>> entries() {
    return get("", 1).stream()
        .flatMap(key -> get("", 2).stream().map(value -> Map.entry(key.text(), value)))
        .toList();
  }

  @Override
  public String text() {
    return StandardCharsets.UTF_8.decode(bytes()).toString();
  }

  @Override
  public ByteBuffer bytes() {
    return content.slice();
  }

  private static long varint(ByteBuffer in) {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = in.get();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
  }
}
