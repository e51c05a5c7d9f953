package sh.crit.e2d.core.internal.command;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.PlanView;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;

/** Shows what the node would do next. */
@Component
@CommandSpec(
    name = "plan",
    summary = "shows what the node would do next, and why",
    section = Section.STATE)
public final class PlanCommand implements Command {
  private final NodeService nodeService;

  @Activate
  public PlanCommand(@Reference NodeService nodeService) {
    this.nodeService = nodeService;
  }

  @Override
  public CommandResult<?> run(Call call) {
    return new CommandResult<>(nodeService.plan(), PlanCommand::text);
  }

  public static String text(PlanView plan, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    page.field(
        "next step", TextStyle.STRONG, plan.step().isEmpty() ? "nothing to do" : plan.step());
    page.field("reason", plan.reason());
    page.field("situation", plan.situation() == 0 ? "" : Integer.toString(plan.situation()));
    page.list("waiting for", TextStyle.WARN, plan.waitingFor());
    page.list("refused", TextStyle.BAD, plan.refused());
    page.list("facts", TextStyle.PLAIN, plan.facts());
    return page.text();
  }
}
