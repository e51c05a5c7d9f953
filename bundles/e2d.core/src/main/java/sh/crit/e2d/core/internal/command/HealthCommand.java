package sh.crit.e2d.core.internal.command;

import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.core.internal.osgi.NodeHealthView;
import sh.crit.e2d.core.internal.osgi.Nodes;
import sh.crit.e2d.internal.node.ClusterManager;
import sh.crit.e2d.internal.node.CompanionView;
import sh.crit.e2d.internal.node.HealthChecksView;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.notice.Triage;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;
import sh.crit.e2d.spi.command.TextTable;

/**
 * Runs the health checks of this node, of a given node, or of all nodes. The overall result is
 * printed first.
 */
@Component
@CommandSpec(
    name = "health",
    summary = "runs the health checks on this node, on NODE, or on all nodes",
    section = Section.STATE,
    arguments = "[NODE]",
    flags = "--all: checks every member of the cluster")
public final class HealthCommand implements Command {
  private final NodeService nodeService;
  private final Optional<Nodes> nodes;

  @Activate
  public HealthCommand(@Reference NodeService nodeService, @Reference Optional<Nodes> nodes) {
    this.nodeService = nodeService;
    this.nodes = nodes;
  }

  @Override
  public CommandResult<?> run(Call call) throws E2dException {
    if (!call.has("--all") && call.argument().isEmpty()) {
      return new CommandResult<>(
          nodeService.healthChecks(), HealthCommand::text, HealthChecksView::healthy);
    }
    if (!(nodeService instanceof ClusterManager)) {
      throw call.refused(CompanionView.REFUSAL + "; it knows no other nodes");
    }
    Nodes others = nodes.orElseThrow(() -> call.refused(OperationCommand.NO_NODES));
    return call.has("--all")
        ? new CommandResult<>(
            others.health(),
            HealthCommand::text,
            all -> all.stream().allMatch(NodeHealthView::healthy))
        : new CommandResult<>(
            others.health(call.argument()),
            (one, screen) -> text(List.of(one), screen),
            NodeHealthView::healthy);
  }

  public static String text(HealthChecksView health, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    page.line(
        tone(health.healthy(), health.sickness()), verdict(health.healthy(), health.sickness()));
    StatusText.assessment(page, health.assessment());
    TextTable table = new TextTable(List.of("CHECK", "RESULT", "DETAIL"));
    for (HealthChecksView.Check check : health.checks()) {
      table.row(tone(check), check.name(), result(check), detail(check));
    }
    return health.checks().isEmpty() ? page.text() : page.gap().table(table).text();
  }

  /**
   * Formats the health of several nodes. Each row contains its node's name, so that the output can
   * be searched.
   */
  public static String text(List<NodeHealthView> nodes, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    TextTable table = new TextTable(List.of("NODE", "CHECK", "RESULT", "DETAIL"));
    for (NodeHealthView node : nodes) {
      page.line(tone(node.healthy(), node.sickness()), node.node() + " " + verdict(node));
      if (nodes.size() == 1 || !node.assessment().condition().equals(Triage.HEALTHY)) {
        StatusText.assessment(page, node.assessment());
      }
      for (HealthChecksView.Check check : node.checks()) {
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

  private static String verdict(boolean passed, String impairment) {
    if (impairment.isEmpty()) {
      return passed ? "healthy" : "unhealthy";
    }
    return (passed ? "impaired: " : "unhealthy: ") + impairment;
  }

  private static TextStyle tone(boolean passed, String impairment) {
    if (!passed) {
      return TextStyle.BAD;
    }
    return impairment.isEmpty() ? TextStyle.GOOD : TextStyle.WARN;
  }

  private static TextStyle tone(HealthChecksView.Check check) {
    return check.passed() ? TextStyle.PLAIN : TextStyle.BAD;
  }

  private static String detail(HealthChecksView.Check check) {
    return HumanText.withoutFractions(check.detail());
  }

  private static String result(HealthChecksView.Check check) {
    return check.passed() ? "passed" : "failed";
  }
}
