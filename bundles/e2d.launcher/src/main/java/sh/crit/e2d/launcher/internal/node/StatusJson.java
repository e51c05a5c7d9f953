package sh.crit.e2d.launcher.internal.node;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.internal.node.NodeStatusView;

/** The output of {@code e2d status -o json}. */
final class StatusJson {
  private StatusJson() {}

  /** The status of a node about which nothing is known, without its state. */
  static JsonObject blank() {
    JsonObject status = new JsonObject();
    for (String unknown :
        "node reason clusterId leader etcdVersion peerUrl clientUrl gossip".split(" ", -1)) {
      status.addProperty(unknown, "");
    }
    String lists =
        "members present paused certificates waitingFor warnings alarms ailments restores"
            + " codedWaits codedWarnings";
    for (String empty : lists.split(" ", -1)) {
      status.add(empty, new JsonArray());
    }
    for (String absent : "lastSnapshot standby companion".split(" ", -1)) {
      status.add(absent, JsonNull.INSTANCE);
    }
    status.addProperty("requiredClusterSize", 0);
    status.addProperty("etcdPid", 0);
    status.addProperty("etcdAdopted", false);
    status.addProperty("gossipSecured", false);
    status.addProperty("backups", "pending");
    return status;
  }

  /** Reads a status. The fields that an earlier release lacks are blank. */
  static NodeStatusView read(String json) {
    JsonObject status = blank();
    JsonParser.parseString(json).getAsJsonObject().asMap().forEach(status::add);
    JsonDeserializer<Object> constants = (name, type, context) -> constant(name, (Class<?>) type);
    return new GsonBuilder()
        .registerTypeHierarchyAdapter(Enum.class, constants)
        .registerTypeAdapterFactory(new OptionalFields())
        .create()
        .fromJson(status, NodeStatusView.class);
  }

  /** Like gson, returns null for a constant that this release does not know. */
  private static Object constant(JsonElement name, Class<?> type) {
    return Stream.of(type.getEnumConstants())
        .filter(each -> ((Enum<?>) each).name().equalsIgnoreCase(name.getAsString()))
        .findFirst()
        .orElse(null);
  }

  /** Reads null as an empty Optional. Gson never passes null to a JsonDeserializer. */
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
