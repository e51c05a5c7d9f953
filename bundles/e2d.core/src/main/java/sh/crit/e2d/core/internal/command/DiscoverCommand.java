package sh.crit.e2d.core.internal.command;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.node.ClusterManager;
import sh.crit.e2d.internal.node.DiscoveryView;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;

/** Runs peer discovery once, and shows the result. */
@Component
@CommandSpec(
    name = "discover",
    summary = "runs peer discovery and lists the nodes that it includes and excludes",
    section = Section.STATE,
    ownCluster = true)
public final class DiscoverCommand implements Command {
  private final NodeService nodeService;

  @Activate
  public DiscoverCommand(@Reference ClusterManager nodeService) {
    this.nodeService = nodeService;
  }

  @Override
  public CommandResult<?> run(Call call) {
    return new CommandResult<>(
        nodeService.discover(), DiscoverCommand::text, view -> view.problem().isEmpty());
  }

  public static String text(DiscoveryView view, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    page.field("type", TextStyle.STRONG, view.type());
    page.field("matches", String.join(", ", view.matches()));
    page.field(
        "answered", view.problem().isEmpty() ? "in " + HumanText.millis(view.tookMillis()) : "");
    page.field("problem", TextStyle.BAD, view.problem());
    List<String> nobody = view.problem().isEmpty() ? List.of("nobody") : List.of();
    page.list("peers", TextStyle.PLAIN, view.peers().isEmpty() ? nobody : view.peers());
    page.list("left out", TextStyle.WARN, view.leftOut());
    return page.text();
  }
}
