package sh.crit.e2d.common.json;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Converts views, the records that commands return, to and from the JSON of {@code --output json}
 * and of reports. The fields are the record components in declaration order, enum constants are in
 * lower case, and absent values are null.
 *
 * <p>Writing does not use Gson's reflection, which has no defined field order and fails on values
 * that a plugin may return, such as a path.
 */
public final class ViewJson {
  /** Reads an enum constant. A constant that this e2d version does not know is read as null. */
  private static final JsonDeserializer<Object> CONSTANT =
      (json, type, context) ->
          Gsons.COMPACT.fromJson(
              new JsonPrimitive(json.getAsString().toUpperCase(Locale.ROOT)), type);

  private static final Gson GSON =
      new GsonBuilder()
          .setPrettyPrinting()
          .serializeNulls()
          .disableHtmlEscaping()
          .registerTypeHierarchyAdapter(Enum.class, CONSTANT)
          .registerTypeAdapterFactory(new OptionalFields())
          .create();

  private ViewJson() {}

  /** Reads a view. Returns null for an empty text. */
  public static <T> T read(String json, Class<T> type) {
    return GSON.fromJson(json, type);
  }

  /** Writes a view as indented JSON, without a line end after the last line. */
  public static String write(Object view) {
    return indented(tree(view));
  }

  /** Formats a tree as {@link #write} does. */
  public static String indented(JsonElement tree) {
    return GSON.toJson(tree);
  }

  /** Converts a view to a tree. */
  public static JsonElement tree(Object view) {
    return tree(view, ViewJson::fields);
  }

  /** Converts a view to a tree, with a function that gives the fields of each record. */
  public static JsonElement tree(Object value, Function<Record, Map<String, Object>> fields) {
    return switch (value) {
      case Optional<?> optional -> tree(optional.orElse(null), fields);
      case Collection<?> items -> {
        JsonArray array = new JsonArray();
        items.forEach(item -> array.add(tree(item, fields)));
        yield array;
      }
      case Enum<?> constant -> new JsonPrimitive(constant.name().toLowerCase(Locale.ROOT));
      case Number number -> new JsonPrimitive(number);
      case Boolean truth -> new JsonPrimitive(truth);
      case Map<?, ?> map -> {
        JsonObject object = new JsonObject();
        map.forEach((key, item) -> object.add(String.valueOf(key), tree(item, fields)));
        yield object;
      }
      case Record view -> tree(fields.apply(view), fields);
      case null -> JsonNull.INSTANCE;
      default -> new JsonPrimitive(value.toString());
    };
  }

  /** The components of a record by their names, in the order of their declaration. */
  public static Map<String, Object> fields(Record view) {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (RecordComponent component : view.getClass().getRecordComponents()) {
      try {
        Method accessor = component.getAccessor();
        // The record of a plugin need not be public.
        accessor.setAccessible(true);
        fields.put(component.getName(), accessor.invoke(view));
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot read " + component, e);
      }
    }
    return fields;
  }

  /**
   * Reads null as an empty Optional. A JsonDeserializer cannot do that, because Gson never passes
   * null to it.
   */
  private static final class OptionalFields implements TypeAdapterFactory {
    @Override
    public <T> TypeAdapter<T> create(Gson gson, TypeToken<T> type) {
      if (type.getRawType() != Optional.class) {
        return null;
      }
      Type content = ((ParameterizedType) type.getType()).getActualTypeArguments()[0];
      return new TypeAdapter<>() {
        @Override
        @SuppressWarnings("unchecked")
        public T read(JsonReader in) throws IOException {
          return (T) Optional.ofNullable(gson.getAdapter(TypeToken.get(content)).read(in));
        }

        @Override
        public void write(JsonWriter out, T value) {
          throw new UnsupportedOperationException();
        }
      };
    }
  }
}
