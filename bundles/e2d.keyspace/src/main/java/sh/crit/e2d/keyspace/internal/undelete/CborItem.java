package sh.crit.e2d.keyspace.internal.undelete;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An item of CBOR as Kubernetes stores it: with definite lengths, and with text in strings of
 * either type. Other input causes an IllegalArgumentException or a BufferUnderflowException.
 */
final class CborItem {
  private static final int BYTES = 2;
  private static final int TEXT = 3;
  private static final int ARRAY = 4;
  private static final int MAP = 5;
  private static final int TAG = 6;

  private final int type;

  /** The bytes of a string, or the number of items that follow the head. */
  private final int length;

  private final ByteBuffer content;

  /** Reads the head of an item. */
  CborItem(ByteBuffer in) {
    int first = Byte.toUnsignedInt(in.get());
    long argument = argument(first & 31, in);
    type = first >> 5;
    long follows =
        switch (type) {
          case BYTES, TEXT, ARRAY -> argument;
          case MAP -> 2 * argument;
          case TAG -> 1;
          default -> 0;
        };
    if (follows < 0 || follows > in.remaining()) {
      throw new IllegalArgumentException("the item is cut off");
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

  /** The value of a map's key. */
  Optional<CborItem> get(String key) {
    ByteBuffer in = content.slice();
    for (int i = 0; type == MAP && i < length; i += 2) {
      boolean wanted = next(in).string().equals(key);
      CborItem value = next(in);
      if (wanted) {
        return Optional.of(value);
      }
    }
    return Optional.empty();
  }

  /** The string of a map's key; empty if it has none. */
  String text(String key) {
    return get(key).map(CborItem::string).orElse("");
  }

  /** The maps in an array. */
  List<CborItem> items() {
    List<CborItem> items = new ArrayList<>();
    ByteBuffer in = content.slice();
    for (int i = 0; type == ARRAY && i < length; i++) {
      CborItem item = next(in);
      if (item.type == MAP && item.length > 0) {
        items.add(item);
      }
    }
    return items;
  }

  private boolean isString() {
    return type == BYTES || type == TEXT;
  }

  private String string() {
    return isString() ? StandardCharsets.UTF_8.decode(content.slice(0, length)).toString() : "";
  }

  /** Returns an item and moves past all that it holds, however deeply that is nested. */
  private static CborItem next(ByteBuffer in) {
    CborItem whole = new CborItem(in.slice());
    for (long open = 1; open > 0; open--) {
      CborItem part = new CborItem(in);
      if (part.isString()) {
        in.position(in.position() + part.length);
      } else {
        open += part.length;
      }
    }
    return whole;
  }
}
