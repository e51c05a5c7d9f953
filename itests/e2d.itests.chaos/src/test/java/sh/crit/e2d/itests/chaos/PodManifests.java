package sh.crit.e2d.itests.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.Yaml;

/** What Kubernetes would take from the manifests of the manual. */
final class PodManifests {
  static final String NAMESPACE = "shop";

  private final Map<String, JsonObject> objects = new HashMap<>();
  private final int speed;

  /**
   * @param speed by which Kubernetes' own waits are divided
   */
  PodManifests(Path file, int speed) throws IOException {
    this.speed = speed;
    for (Object document : new Yaml().loadAll(Files.readString(file))) {
      JsonObject object = new Gson().toJsonTree(document).getAsJsonObject();
      objects.put(text(object, "kind") + "/" + text(object, "metadata.name"), object);
    }
  }

  static JsonElement at(JsonElement from, String path) {
    JsonElement found = from;
    for (String key : path.split("\\.", -1)) {
      found = Objects.requireNonNull(found.getAsJsonObject().get(key), path);
    }
    return found;
  }

  static String text(JsonElement from, String path) {
    return at(from, path).getAsString();
  }

  static List<JsonElement> list(JsonElement from, String path) {
    return at(from, path).getAsJsonArray().asList();
  }

  static Map<String, String> pairs(JsonElement from, String path) {
    return at(from, path).getAsJsonObject().entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().getAsString()));
  }

  JsonObject object(String kind, String name) {
    return Objects.requireNonNull(objects.get(kind + "/" + name), name);
  }

  JsonElement set() {
    return at(object("StatefulSet", "etcd"), "spec");
  }

  JsonElement pod() {
    return at(set(), "template.spec");
  }

  JsonElement container() {
    return list(pod(), "containers").get(0);
  }

  Duration seconds(long count) {
    return Duration.ofSeconds(count).dividedBy(speed);
  }

  Duration seconds(JsonElement from, String path) {
    return seconds(at(from, path).getAsLong());
  }

  /** The name of a pod in DNS. */
  String host(String pod) {
    return pod + "." + text(set(), "serviceName") + "." + NAMESPACE + ".svc.cluster.local";
  }

  /** With references to earlier variables replaced. */
  Map<String, String> environment(String pod) {
    Map<String, String> fields = Map.of("metadata.name", pod, "metadata.namespace", NAMESPACE);
    Map<String, String> all = new LinkedHashMap<>();
    for (JsonElement variable : list(container(), "env")) {
      String value =
          variable.getAsJsonObject().has("value")
              ? text(variable, "value")
              : fields.get(text(variable, "valueFrom.fieldRef.fieldPath"));
      for (Map.Entry<String, String> earlier : all.entrySet()) {
        value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
      }
      all.put(text(variable, "name"), value);
    }
    return all;
  }

  /** What a probe asks for, at a pod's address. */
  URI probe(String kind, String address) {
    JsonElement get = at(container(), kind + ".httpGet");
    String port =
        list(container(), "ports").stream()
            .filter(each -> text(each, "name").equals(text(get, "port")))
            .map(each -> text(each, "containerPort"))
            .findFirst()
            .orElseThrow();
    return URI.create("http://" + address + ":" + port + text(get, "path"));
  }

  /** How long the hook before the stop sleeps. */
  Duration preStop() {
    List<JsonElement> command = list(container(), "lifecycle.preStop.exec.command");
    assertEquals("sleep", command.get(0).getAsString());
    return seconds(command.get(1).getAsLong());
  }
}
