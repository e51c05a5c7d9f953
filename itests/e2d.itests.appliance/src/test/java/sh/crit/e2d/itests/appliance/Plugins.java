package sh.crit.e2d.itests.appliance;

import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;
import sh.crit.e2d.itests.harness.Node;

/** The plugins of a node, as {@code e2d plugins} reports them. */
final class Plugins {
  private Plugins() {}

  static Path directory(Node node) {
    return node.home().resolve("plugins");
  }

  /** Returns the state of a plugin file, which is empty if the node does not report it. */
  static Optional<JsonObject> find(Node node, String file) {
    String listed = node.ask("plugins").out();
    if (!listed.startsWith("[")) {
      return Optional.empty();
    }
    return JsonParser.parseString(listed).getAsJsonArray().asList().stream()
        .map(JsonElement::getAsJsonObject)
        .filter(p -> p.get("file").getAsString().equals(file))
        .findFirst();
  }

  static JsonObject awaitState(Node node, String file, String state, String version) {
    return awaitState(node, file, state, version, any -> true);
  }

  static JsonObject awaitState(
      Node node, String file, String state, String version, Predicate<JsonObject> condition) {
    return await(node + " to have " + file + " " + state + " " + version)
        .until(
            () -> find(node, file),
            found ->
                found
                    .filter(p -> p.get("state").getAsString().equals(state))
                    .filter(p -> p.get("version").getAsString().equals(version))
                    .filter(condition)
                    .isPresent())
        .orElseThrow();
  }

  static void awaitAbsent(Node node, String file) {
    await(node + " to be without " + file)
        .until(() -> node.ask("plugins").out().startsWith("[") && find(node, file).isEmpty());
  }
}
