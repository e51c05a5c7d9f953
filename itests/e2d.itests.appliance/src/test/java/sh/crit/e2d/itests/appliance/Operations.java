package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Node;

/** Operations for standbys, as an operator gives them. */
final class Operations {

  private static final int ATTEMPTS = 3;
  private static final Pattern STALLED =
      Pattern.compile("answer in time|this is not the plan of confirmation");

  private Operations() {}

  /** The plan, as JSON. */
  static JsonObject plan(Node node, String... command) {
    return node.ask(command).json();
  }

  /**
   * An operation that was carried out.
   *
   * @param beginNanos when its plan was confirmed
   */
  record Done(JsonObject plan, String answer, long beginNanos) {}

  /**
   * Waits for a plan with these words, and confirms it. A stall of the machine makes the node miss
   * a deadline of some seconds, and refuse; then it is ordered again, as an operator would.
   */
  static Done carryOut(Node node, String words, String... command) {
    for (int attempt = 1; ; attempt++) {
      JsonObject plan = awaitPlan(node, words, command);
      List<String> line = new ArrayList<>(List.of(command));
      line.addAll(List.of("--confirm", plan.get("planId").getAsString()));
      long begin = System.nanoTime();
      Commands.Result said = node.ask(line.toArray(String[]::new));
      if (said.exit() == 0 || attempt == ATTEMPTS || !STALLED.matcher(said.err()).find()) {
        return new Done(plan, said.orFail(), begin);
      }
    }
  }

  /** Waits for a refusal with these words. The operation must never be taken meanwhile. */
  static void awaitRefusal(Node node, String words, String... command) {
    await("a refusal with: " + words)
        .pollDelay(Duration.ZERO)
        .until(
            () -> {
              Commands.Result said = node.ask(command);
              assertNotEquals(0, said.exit(), said.out());
              return said.out() + said.err();
            },
            said -> said.contains(words));
  }

  /** Waits until the plan has these words, and returns it. */
  static JsonObject awaitPlan(Node node, String words, String... command) {
    Commands.Result plan =
        await("a plan with: " + words)
            .pollDelay(Duration.ZERO)
            .until(() -> node.ask(command), said -> said.exit() == 0 && said.out().contains(words));
    return plan.json();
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
