package sh.crit.e2d.shell.internal.command;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.internal.snapshot.BackupView;

/**
 * Formats views as JSON. The fields are the record components in the order of their declaration,
 * constants are in lower case, and absent values are null. This class builds the tree itself
 * instead of using gson's reflection, because only record components have a defined order.
 */
public final class Json {
  private static final Gson GSON =
      new GsonBuilder().setPrettyPrinting().serializeNulls().disableHtmlEscaping().create();

  private Json() {}

  /** Indented JSON, without a line end after the last line. */
  public static String of(Object view) {
    return GSON.toJson(tree(view));
  }

  private static JsonElement tree(Object value) {
    return switch (value) {
      case Optional<?> optional -> optional.map(Json::tree).orElse(JsonNull.INSTANCE);
      case Collection<?> items -> {
        JsonArray array = new JsonArray();
        items.forEach(item -> array.add(tree(item)));
        yield array;
      }
      case Enum<?> constant -> new JsonPrimitive(constant.name().toLowerCase(Locale.ROOT));
      case Number number -> new JsonPrimitive(number);
      case Boolean truth -> new JsonPrimitive(truth);
      case Map<?, ?> map -> {
        JsonObject object = new JsonObject();
        map.forEach((key, item) -> object.add(String.valueOf(key), tree(item)));
        yield object;
      }
      case BackupView backup -> backup(backup);
      case Record fields -> object(fields);
      case null -> JsonNull.INSTANCE;
      default -> new JsonPrimitive(value.toString());
    };
  }

  /** In JSON, {@code verified} is a boolean, and the times have their own fields. */
  private static JsonObject backup(BackupView view) {
    JsonObject object = object(view);
    object.addProperty("verified", !view.verified().isEmpty());
    object.remove("drilled");
    object.remove("problem");
    object.addProperty("verifiedTime", view.verified());
    object.addProperty("drilledTime", view.drilled());
    object.addProperty("problem", view.problem());
    object.add("node", object.remove("node"));
    object.add("diverged", object.remove("diverged"));
    return object;
  }

  private static JsonObject object(Record view) {
    return tree(fields(view)).getAsJsonObject();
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
}
