package sh.crit.e2d.keyspace.internal.values;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A CBOR item as Kubernetes stores it: lengths are definite, and text is a byte string or a text
 * string.
 */
final class CborItem implements NamedItem {
  private static final int UNSIGNED = 0;
  private static final int BYTES = 2;
  private static final int TEXT = 3;
  private static final int ARRAY = 4;
  private static final int MAP = 5;
  private static final int TAG = 6;
  private static final int NULL = 0xf6;

  private final ByteBuffer whole;
  private final int type;
  private final long argument;

  /** The number of bytes in a string, or else the number of items that follow the head. */
  private final int length;

  private final ByteBuffer content;

  /** Reads the head of an item. */
  CborItem(ByteBuffer in) {
    whole = in.slice();
    int first = Byte.toUnsignedInt(in.get());
    argument = argument(first & 31, in);
    type = first >> 5;
    long follows =
        switch (type) {
          case BYTES, TEXT, ARRAY -> argument;
          case MAP -> 2 * argument;
          case TAG -> 1;
          default -> 0;
        };
    if (follows < 0 || follows > in.remaining()) {
      throw new IllegalArgumentException("the item is truncated");
    }
    length = (int) follows;
    content = in.slice();
  }

  private static long argument(int small, ByteBuffer in) {
    return switch (small) {
      case 24 -> Byte.toUnsignedLong(in.get());
      case 25 -> Short.toUnsignedLong(in.getShort());
      case 26 -> Integer.toUnsignedLong(in.getInt());
      case 27 -> in.getLong();
      case 28, 29, 30, 31 -> throw new IllegalArgumentException("the item has no definite length");
      default -> small;
    };
  }

  @Override
  public List<Map.Entry<String, Item>> entries() {
    List<Map.Entry<String, Item>> entries = new ArrayList<>();
    ByteBuffer in = content.slice();
    for (int i = 0; type == MAP && i < length; i += 2) {
      entries.add(Map.entry(next(in).text(), next(in)));
    }
    return entries;
  }

  @Override
  public List<Item> elements() {
    if (type != ARRAY) {
      return Byte.toUnsignedInt(whole.get(0)) == NULL ? List.of() : List.of(this);
    }
    List<Item> items = new ArrayList<>();
    ByteBuffer in = content.slice();
    for (int i = 0; i < length; i++) {
      items.add(next(in));
    }
    return items;
  }

  @Override
  public String text() {
    if (type == UNSIGNED) {
      return Long.toString(argument);
    }
    return isString() ? StandardCharsets.UTF_8.decode(content.slice(0, length)).toString() : "";
  }

  @Override
  public ByteBuffer bytes() {
    return whole.slice();
  }

  private boolean isString() {
    return type == BYTES || type == TEXT;
  }

  /** Returns the next item, and advances the buffer past it and all items nested in it. */
  private static CborItem next(ByteBuffer in) {
    int start = in.position();
    for (long open = 1; open > 0; open--) {
      CborItem part = new CborItem(in);
      if (part.isString()) {
        in.position(in.position() + part.length);
      } else {
        open += part.length;
      }
    }
    return new CborItem(in.slice(start, in.position() - start));
  }
}
