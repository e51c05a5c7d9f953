package sh.crit.e2d.core.internal.command;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.node.ClusterManager;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;

/** Stops the node. {@code e2d stop} sends this command. */
@Component
@CommandSpec(
    name = "shutdown",
    summary = "stops etcd gracefully, then e2d; requires --yes",
    section = Section.NODE,
    flags = "--yes: confirms the command",
    required = "--yes",
    shellOnly = true)
public final class ShutdownCommand implements Command {
  private final NodeService nodeService;

  @Activate
  public ShutdownCommand(@Reference NodeService nodeService) {
    this.nodeService = nodeService;
  }

  @Override
  public CommandResult<?> run(Call call) throws E2dException {
    nodeService.shutdown();
    return new CommandResult<>(
        new Stopped(nodeService instanceof ClusterManager),
        (answer, screen) ->
            (answer.stopped() ? "etcd has stopped; " : "") + "e2d is shutting down");
  }

  /**
   * The result of the command. e2d exits afterwards.
   *
   * @param stopped whether etcd was stopped; false on a companion, which does not manage etcd
   */
  public record Stopped(boolean stopped) {}
}
