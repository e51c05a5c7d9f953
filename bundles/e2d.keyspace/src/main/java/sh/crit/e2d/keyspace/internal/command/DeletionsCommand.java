package sh.crit.e2d.keyspace.internal.command;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.internal.keyspace.MassDeletionView;
import sh.crit.e2d.internal.keyspace.MassDeletions;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;

/** Lists the mass deletions. It succeeds even if there are some, as they may be intended. */
@Component
@CommandSpec(
    name = "deletions",
    summary = "lists the mass deletions, with the commands that undo them",
    section = Section.KEYS)
public final class DeletionsCommand implements Command {
  private final MassDeletions monitor;

  @Activate
  public DeletionsCommand(@Reference MassDeletions monitor) {
    this.monitor = monitor;
  }

  @Override
  public CommandResult<?> run(Call call) {
    return new CommandResult<>(monitor.recent(), DeletionsCommand::text);
  }

  public static String text(List<MassDeletionView> deletions, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    if (deletions.isEmpty()) {
      page.line(
          TextStyle.PLAIN,
          "this node has seen no mass deletion; e2d diff --from 10m also shows smaller ones");
    }
    for (MassDeletionView each : deletions) {
      page.gap().line(TextStyle.PLAIN, each.summary() + (each.ended() ? "" : "; more may follow"));
      if (each.command().isEmpty()) {
        page.line(TextStyle.PLAIN, "the cluster has since been restored or bootstrapped again");
      } else {
        page.copyable(TextStyle.STRONG, "  " + each.command());
      }
    }
    return page.text();
  }
}
