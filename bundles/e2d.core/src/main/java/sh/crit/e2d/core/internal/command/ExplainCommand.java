package sh.crit.e2d.core.internal.command;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.internal.node.ExplanationView;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;

/** Lists the node's past decisions and their reasons, newest first. */
@Component
@CommandSpec(
    name = "explain",
    summary = "shows the last decisions and their reasons",
    section = Section.STATE,
    flags = "-n, --limit N: maximum number of decisions (10)")
public final class ExplainCommand implements Command {
  private final NodeService nodeService;

  @Activate
  public ExplainCommand(@Reference NodeService nodeService) {
    this.nodeService = nodeService;
  }

  @Override
  public CommandResult<?> run(Call call) {
    int limit = Integer.parseInt(call.flag("--limit").orElse("10"));
    return new CommandResult<>(nodeService.explain(limit), ExplainCommand::text);
  }

  public static String text(List<ExplanationView> decisions, TextLayout screen) {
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
