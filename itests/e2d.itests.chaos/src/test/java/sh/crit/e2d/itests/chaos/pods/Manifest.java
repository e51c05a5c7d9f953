package sh.crit.e2d.itests.chaos.pods;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** An object of Kubernetes, or a part of one. What is absent reads as empty. */
record Manifest(JsonElement json) {
  static Manifest parse(String text) {
    return new Manifest(JsonParser.parseString(text));
  }

  /** Follows keys that have dots between them. */
  Manifest at(String path) {
    JsonElement found = json;
    for (String key : path.split("\\.", -1)) {
      found =
          found instanceof JsonObject object && object.has(key)
              ? object.get(key)
              : JsonNull.INSTANCE;
    }
    return new Manifest(found);
  }

  boolean has(String path) {
    return !at(path).json.isJsonNull();
  }

  boolean is(String path) {
    return text(path).equals("true");
  }

  String text(String path) {
    return has(path) ? at(path).json.getAsString() : "";
  }

  int number(String path, int otherwise) {
    return has(path) ? at(path).json.getAsInt() : otherwise;
  }

  List<Manifest> list(String path) {
    return has(path)
        ? at(path).json.getAsJsonArray().asList().stream().map(Manifest::new).toList()
        : List.of();
  }

  List<String> words(String path) {
    return list(path).stream().map(each -> each.json.getAsString()).toList();
  }

  Map<String, String> pairs(String path) {
    Map<String, String> all = new TreeMap<>();
    if (at(path).json instanceof JsonObject object) {
      object.asMap().forEach((key, value) -> all.put(key, value.getAsString()));
    }
    return all;
  }

  String name() {
    return text("metadata.name");
  }

  String uid() {
    return text("metadata.uid");
  }

  boolean deleted() {
    return has("metadata.deletionTimestamp");
  }
}
