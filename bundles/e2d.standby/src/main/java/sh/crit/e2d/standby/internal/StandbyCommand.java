package sh.crit.e2d.standby.internal;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.node.ClusterManager;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.operation.Operation.Kind;
import sh.crit.e2d.internal.operation.Operations;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.CommandSpec.Wait;

/** The takeover and follow commands, which make a cluster the primary or a standby. */
@Component
@CommandSpec(
    name = "takeover",
    summary =
        "promotes a standby to primary (failover or switchover), or takes over a backup store",
    section = Section.REPAIR,
    flags = {"--force: does not wait for the other cluster or its store", Operations.CONFIRM},
    timeout = Wait.UNLIMITED,
    ownCluster = true)
@CommandSpec(
    name = "follow",
    summary = "makes this cluster a standby of the new primary, or of the backup store at URL",
    section = Section.REPAIR,
    arguments = "[URL]",
    flags = {Operations.CONFIRM, Operations.WITHOUT_BACKUP},
    timeout = Wait.UNLIMITED,
    ownCluster = true)
public final class StandbyCommand implements Command {
  private final NodeService nodeService;

  @Activate
  public StandbyCommand(@Reference ClusterManager nodeService) {
    this.nodeService = nodeService;
  }

  @Override
  public CommandResult<?> run(Call call) throws E2dException {
    return call.name().equals("follow")
        ? Operations.give(nodeService, Kind.FOLLOW, call.argument(), call)
        : Operations.give(nodeService, Kind.TAKEOVER, call.has("--force") ? "force" : "", call);
  }
}
