package sh.crit.e2d.core.internal.command;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.operation.Operation.Kind;
import sh.crit.e2d.internal.operation.Operations;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.CommandSpec.Wait;

/**
 * Defragments etcd. Unlike the commands of {@link OperationCommand}, this command also works on a
 * companion, which is an e2d node that accompanies an externally managed etcd.
 */
@Component
@CommandSpec(
    name = "defrag",
    summary = "defragments this member to free disk space; a companion defragments all members",
    section = Section.MAINTENANCE,
    flags = {
      "--all: defragments every member of the cluster",
      OperationCommand.CONFIRM_IF_NEEDED,
      Operations.WITHOUT_BACKUP
    },
    timeout = Wait.UNLIMITED)
public final class DefragCommand implements Command {
  private final NodeService nodeService;

  @Activate
  public DefragCommand(@Reference NodeService nodeService) {
    this.nodeService = nodeService;
  }

  @Override
  public CommandResult<?> run(Call call) throws E2dException {
    return Operations.give(nodeService, Kind.DEFRAG, call.has("--all") ? "all" : "", call);
  }
}
