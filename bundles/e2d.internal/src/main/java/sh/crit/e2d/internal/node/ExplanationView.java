package sh.crit.e2d.internal.node;

import java.util.List;

/**
 * A past decision of the node, with its explanation.
 *
 * @param round the round of the decision loop
 * @param time when the decision was made, ISO-8601 in UTC
 * @param situation the number of the recognised situation in the operator's manual, 0 for none
 * @param step the chosen action, empty if the decision was to wait
 * @param reason the reason for the decision, in one line
 * @param waitingFor what the node waited for, empty if there was a step
 * @param outcome the result: {@code done}, the error, or empty while the step is running
 * @param facts the facts behind the decision, one line each with source and age
 */
public record ExplanationView(
    long round,
    String time,
    int situation,
    String step,
    String reason,
    List<String> waitingFor,
    String outcome,
    List<String> facts) {
  public ExplanationView {
    waitingFor = List.copyOf(waitingFor);
    facts = List.copyOf(facts);
  }
}
