package sh.crit.e2d.shell.internal.format;

import java.util.List;
import sh.crit.e2d.api.service.HealthView;
import sh.crit.e2d.api.service.NodeHealthView;
import sh.crit.e2d.common.text.HumanText;

/** Formats the checks of one node or several, the result first. */
public final class HealthText {
  private HealthText() {}

  public static String of(HealthView health, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    page.line(
        tone(health.healthy(), health.sickness()), verdict(health.healthy(), health.sickness()));
    TextTable table = new TextTable(List.of("CHECK", "RESULT", "DETAIL"));
    for (HealthView.Check check : health.checks()) {
      table.row(tone(check), check.name(), result(check), detail(check));
    }
    return health.checks().isEmpty() ? page.text() : page.table(table).text();
  }

  /** The same for several nodes. Each row has its node's name, so that it can be searched for. */
  public static String of(List<NodeHealthView> nodes, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    TextTable table = new TextTable(List.of("NODE", "CHECK", "RESULT", "DETAIL"));
    for (NodeHealthView node : nodes) {
      page.line(tone(node.healthy(), node.sickness()), node.node() + " " + verdict(node));
      for (HealthView.Check check : node.checks()) {
        table.row(tone(check), node.node(), check.name(), result(check), detail(check));
      }
    }
    boolean silence = nodes.stream().allMatch(node -> node.checks().isEmpty());
    return silence ? page.text() : page.gap().table(table).text();
  }

  private static String verdict(NodeHealthView node) {
    if (!node.problem().isEmpty()) {
      return node.problem();
    }
    return "is " + verdict(node.healthy(), node.sickness());
  }

  private static String verdict(boolean passed, String sickness) {
    if (sickness.isEmpty()) {
      return passed ? "healthy" : "not healthy";
    }
    return (passed ? "sick: " : "not healthy: ") + sickness;
  }

  private static TextStyle tone(boolean passed, String sickness) {
    if (!passed) {
      return TextStyle.BAD;
    }
    return sickness.isEmpty() ? TextStyle.GOOD : TextStyle.WARN;
  }

  private static TextStyle tone(HealthView.Check check) {
    return check.passed() ? TextStyle.PLAIN : TextStyle.BAD;
  }

  private static String detail(HealthView.Check check) {
    return HumanText.withoutFractions(check.detail());
  }

  private static String result(HealthView.Check check) {
    return check.passed() ? "passed" : "failed";
  }
}
