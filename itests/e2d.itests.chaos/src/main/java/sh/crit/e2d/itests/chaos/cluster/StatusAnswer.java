package sh.crit.e2d.itests.chaos.cluster;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * What {@code e2d status} has answered on one node.
 *
 * @param answered whether the node has answered at all
 * @param state what the node says of itself, such as "running"; empty without an answer
 * @param healthProblems each as "MEMBER/CAUSE: SUMMARY"; the member is empty if none is blamed
 * @param records whether it is a companion that records
 */
public record StatusAnswer(
    boolean answered, String state, List<String> healthProblems, boolean records) {
  /** Asks a node, and waits at most so long for its answer. */
  public static StatusAnswer of(ChaosNode node, Duration patience) {
    return node.status(patience)
        .filter(status -> status.has("ailments"))
        .map(StatusAnswer::of)
        .orElse(new StatusAnswer(false, "", List.of(), false));
  }

  private static StatusAnswer of(JsonObject status) {
    return new StatusAnswer(
        true,
        status.get("state").getAsString(),
        status.getAsJsonArray("ailments").asList().stream()
            .map(StatusAnswer::healthProblem)
            .toList(),
        status.get("companion") instanceof JsonObject part && part.get("records").getAsBoolean());
  }

  private static String healthProblem(JsonElement listed) {
    return "%s/%s: %s"
        .formatted(
            Stream.of("member", "cause", "summary")
                .map(field -> listed.getAsJsonObject().get(field).getAsString())
                .toArray());
  }

  /**
   * Returns the health problems without those that need no fault, as all machines share the cores.
   */
  public List<String> significant() {
    return healthProblems.stream()
        .filter(healthProblem -> !healthProblem.contains("/lacks_processor: "))
        .toList();
  }
}
