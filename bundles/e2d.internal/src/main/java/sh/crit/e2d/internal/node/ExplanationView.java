package sh.crit.e2d.internal.node;

import java.util.List;

/**
 * An earlier decision.
 *
 * @param round the round of the decision loop
 * @param time ISO-8601 in UTC
 * @param situation the number of the recognised situation in the operator's manual, 0 for none
 * @param step the step, empty if the decision was to wait
 * @param reason why, one line
 * @param waitingFor what the node waited for, empty if there was a step
 * @param outcome the result: {@code done}, the error, or empty while the step is running
 * @param facts the facts that it was based on, one line each with source and age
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
