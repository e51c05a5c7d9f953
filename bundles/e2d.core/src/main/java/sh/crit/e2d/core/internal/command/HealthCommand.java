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
import sh.crit.e2d.internal.health.ClusterCondition;
import sh.crit.e2d.internal.node.ClusterManager;
import sh.crit.e2d.internal.node.CompanionView;
import sh.crit.e2d.internal.node.HealthChecksView;
import sh.crit.e2d.internal.node.NodeService;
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
    NodeHealthView node = NodeHealthView.of("", health);
    page.line(tone(node), verdict(node));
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
      page.line(
          tone(node),
          node.node() + " " + (node.problem().isEmpty() ? "is " + verdict(node) : node.problem()));
      if (nodes.size() == 1 || ClusterCondition.of(node.assessment()) != ClusterCondition.HEALTHY) {
        StatusText.assessment(page, node.assessment());
      }
      for (HealthChecksView.Check check : node.checks()) {
        table.row(tone(check), node.node(), check.name(), result(check), detail(check));
      }
    }
    boolean silence = nodes.stream().allMatch(node -> node.checks().isEmpty());
    return silence ? page.text() : page.gap().table(table).text();
  }

  /** The checks are about the node, so passing them does not make the cluster healthy. */
  private static String verdict(NodeHealthView node) {
    if (!node.sickness().isEmpty()) {
      return (node.healthy() ? "impaired: " : "unhealthy: ") + node.sickness();
    } else if (node.healthy()
        != (ClusterCondition.of(node.assessment()) == ClusterCondition.HEALTHY)) {
      return node.healthy() ? "passing its checks" : "failing a check";
    }
    return node.healthy() ? "healthy" : "unhealthy";
  }

  private static TextStyle tone(NodeHealthView node) {
    if (!node.healthy()) {
      return TextStyle.BAD;
    }
    return ClusterCondition.of(node.assessment()) == ClusterCondition.HEALTHY
        ? TextStyle.GOOD
        : TextStyle.WARN;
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
