package sh.crit.e2d.keyspace.internal.values;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A JSON value that is parsed on demand, because a full tree would need ten times the size of a
 * large object. Escapes in strings are not decoded, because Kubernetes names and UIDs have none.
 */
final class JsonItem implements NamedItem {
  private final ByteBuffer content;
  private List<Item> children;

  JsonItem(ByteBuffer content) {
    this.content = content.slice();
  }

  @Override
  public List<Item> elements() {
    return switch (content.get(0)) {
      case '[' -> children();
      case 'n' -> List.of();
      default -> List.of(this);
    };
  }

  @Override
  public List<Map.Entry<String, Item>> entries() {
    List<Item> parts = content.get(0) == '{' ? children() : List.of();
    List<Map.Entry<String, Item>> entries = new ArrayList<>();
    for (int i = 0; i + 1 < parts.size(); i += 2) {
      entries.add(Map.entry(parts.get(i).text(), parts.get(i + 1)));
    }
    return entries;
  }

  @Override
  public String text() {
    ByteBuffer text = content.get(0) == '"' ? content.slice(1, content.limit() - 2) : bytes();
    return StandardCharsets.UTF_8.decode(text).toString();
  }

  @Override
  public ByteBuffer bytes() {
    return content.slice();
  }

  /** The elements of a list, or the alternating names and values of an object. */
  private List<Item> children() {
    if (children == null) {
      List<Item> found = new ArrayList<>();
      ByteBuffer in = bytes().position(1);
      for (byte next = in.get(); next != '}' && next != ']'; next = in.get()) {
        if (!isSeparator(next)) {
          int start = in.position() - 1;
          skipRest(next, in);
          found.add(new JsonItem(in.slice(start, in.position() - start)));
        }
      }
      children = found;
    }
    return children;
  }

  private static boolean isSeparator(byte next) {
    return next == ',' || next == ':' || next <= ' ';
  }

  /** Moves past a value whose first byte has been read, however deeply it is nested. */
  private static void skipRest(byte first, ByteBuffer in) {
    if (first == '"') {
      skipString(in);
    } else if (first == '{' || first == '[') {
      for (int depth = 1; depth > 0; ) {
        switch (in.get()) {
          case '"' -> skipString(in);
          case '{', '[' -> depth++;
          case '}', ']' -> depth--;
          default -> {}
        }
      }
    } else {
      byte next = first;
      while (!isSeparator(next) && next != '}' && next != ']') {
        next = in.get();
      }
      in.position(in.position() - 1);
    }
  }

  private static void skipString(ByteBuffer in) {
    for (byte next = in.get(); next != '"'; next = in.get()) {
      if (next == '\\') {
        in.get();
      }
    }
  }
}
