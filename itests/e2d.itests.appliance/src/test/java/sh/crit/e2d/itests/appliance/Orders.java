package sh.crit.e2d.itests.appliance;

import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Orders for standbys, as an operator gives them. */
final class Orders {

  private Orders() {}

  /** The plan, as JSON. */
  static JsonObject plan(Node node, String... command) {
    return JsonParser.parseString(node.ask(command).orFail()).getAsJsonObject();
  }

  /** Confirms a plan, and returns the answer. */
  static String confirm(Node node, JsonObject plan, String... command) {
    List<String> line = new ArrayList<>(List.of(command));
    line.addAll(List.of("--confirm", plan.get("planId").getAsString()));
    return node.ask(line.toArray(String[]::new)).orFail();
  }

  /** Waits until the plan has these words, and returns it. */
  static JsonObject awaitPlan(Node node, String words, String... command) {
    await("a plan with: " + words)
        .atMost(Node.PATIENCE)
        .pollDelay(Duration.ZERO)
        .until(() -> node.ask(command), said -> said.exit() == 0 && said.out().contains(words));
    return plan(node, command);
  }

  /** Waits until the status has this role, and returns that part of it. */
  static JsonObject awaitRole(Node node, String role, Predicate<JsonObject> condition) {
    return node.awaitStatus(
            "to be " + role,
            status ->
                status.get("standby") instanceof JsonObject part
                    && part.get("role").getAsString().equals(role)
                    && condition.test(part))
        .getAsJsonObject("standby");
  }

  static void awaitFollowing(Node node) {
    awaitRole(node, "standby", part -> part.get("revision").getAsLong() > 0);
  }

  static String awaitProblem(Node node, String role, String words) {
    return awaitRole(node, role, part -> part.get("problem").getAsString().contains(words))
        .get("problem")
        .getAsString();
  }
}
