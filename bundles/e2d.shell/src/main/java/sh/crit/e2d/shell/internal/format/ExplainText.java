package sh.crit.e2d.shell.internal.format;

import java.util.List;
import sh.crit.e2d.api.service.ExplanationView;

/** Formats past decisions, newest first. */
public final class ExplainText {
  private ExplainText() {}

  public static String of(List<ExplanationView> decisions, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    if (decisions.isEmpty()) {
      page.line(TextStyle.PLAIN, "no decision has changed anything yet");
    }
    decisions.forEach(decision -> add(page.gap(), decision, screen));
    return page.text();
  }

  private static void add(TextBuilder page, ExplanationView decision, TextLayout screen) {
    String situation = decision.situation() == 0 ? "" : ", situation " + decision.situation();
    page.line(
        TextStyle.STRONG, screen.time(decision.time()) + "  round " + decision.round() + situation);
    boolean acted = !decision.step().isEmpty();
    page.field("  decided", acted ? decision.step() : "to do nothing");
    page.field("  reason", decision.reason());
    decision.waitingFor().forEach(what -> page.field("  waiting for", what));
    if (acted) {
      page.field("  outcome", tone(decision), outcome(decision));
    }
    decision.facts().forEach(fact -> page.field("  fact", fact));
  }

  private static String outcome(ExplanationView decision) {
    return decision.outcome().isEmpty() ? "in progress" : decision.outcome();
  }

  private static TextStyle tone(ExplanationView decision) {
    return switch (decision.outcome()) {
      case "done" -> TextStyle.GOOD;
      case "" -> TextStyle.PLAIN;
      default -> TextStyle.BAD;
    };
  }
}
