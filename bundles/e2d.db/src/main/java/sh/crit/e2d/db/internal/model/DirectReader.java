package sh.crit.e2d.db.internal.model;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Makes objects of JSON rows without documents in between, which cost most of the time of a query.
 * It only reads rows as its own model writes them. Safe for use by several threads.
 */
public final class DirectReader {
  private final Part row;

  /** Reads one value. */
  private interface Part {
    Object read(CompactJson in);
  }

  /**
   * Creates it.
   *
   * @param head what stands in each row between its brace and its fields
   */
  public DirectReader(Struct type, String head) {
    this.row = struct(type, head);
  }

  /** Returns the objects of the rows, up to the first one that has to be read as a document. */
  public List<Object> read(List<KeyValue> rows) {
    List<Object> objects = new ArrayList<>(rows.size());
    CompactJson in = new CompactJson();
    for (KeyValue stored : rows) {
      Object made = read(in, stored.getValue());
      if (made == null) {
        break;
      }
      objects.add(made);
    }
    return objects;
  }

  private Object read(CompactJson in, ByteString bytes) {
    try {
      in.begin(bytes);
      Object made = row.read(in);
      return in.isAtEnd() ? made : null;
    } catch (RuntimeException e) {
      return null;
    }
  }

  private static Part part(ValueType type) {
    if (type instanceof Struct struct) {
      return struct(struct, "");
    }
    if (!(type instanceof ContainerType holder)) {
      Scalar scalar = (Scalar) type;
      return scalar.java() == String.class
          ? CompactJson::text
          : in -> scalar.fromDocument(in.scalar());
    }
    Part held = part(holder.held());
    if (holder instanceof ContainerType.OfCollection many) {
      return many.set()
          ? in -> Collections.unmodifiableSet(new LinkedHashSet<>(list(in, held)))
          : in -> Collections.unmodifiableList(list(in, held));
    }
    return holder instanceof ContainerType.OfMap
        ? in -> map(in, held)
        : in -> Optional.of(held.read(in));
  }

  private static Part struct(Struct type, String head) {
    List<FieldModel> fields = type.fields();
    byte[] begin = utf8("{" + head);
    byte[][] firstNames = names(fields, "");
    byte[][] laterNames = names(fields, ",");
    Part[] parts = fields.stream().map(field -> part(field.type())).toArray(Part[]::new);
    Object[] missing = fields.stream().map(field -> field.type().missing()).toArray();
    return in -> {
      if (!in.take(begin)) {
        throw CompactJson.unusual();
      }
      Object[] values = missing.clone();
      byte[][] names = firstNames;
      for (int i = 0; i < values.length; i++) {
        if (in.take(names[i])) {
          values[i] = parts[i].read(in);
          names = laterNames;
        }
      }
      in.expect('}');
      return type.of(values);
    };
  }

  private static byte[][] names(List<FieldModel> fields, String before) {
    return fields.stream().map(f -> utf8(before + '"' + f.name() + "\":")).toArray(byte[][]::new);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static List<Object> list(CompactJson in, Part element) {
    List<Object> values = new ArrayList<>();
    in.expect('[');
    if (!in.take(']')) {
      do {
        values.add(element.read(in));
      } while (in.take(','));
      in.expect(']');
    }
    return values;
  }

  private static Map<String, Object> map(CompactJson in, Part element) {
    Map<String, Object> values = new LinkedHashMap<>();
    in.expect('{');
    if (!in.take('}')) {
      do {
        String key = in.text();
        in.expect(':');
        values.put(key, element.read(in));
      } while (in.take(','));
      in.expect('}');
    }
    return Collections.unmodifiableMap(values);
  }
}
