package sh.crit.e2d.keyspace.internal.command;

import java.nio.file.Path;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.Operation.Kind;
import sh.crit.e2d.internal.operation.Operations;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.CommandSpec.Wait;

/** Restores deleted keys. It also works on a companion (a node that does not run etcd itself). */
@Component
@CommandSpec(
    name = "undelete",
    summary = "restores deleted keys without downtime",
    section = Section.KEYS,
    arguments = "[KEY]",
    flags = {
      HistoryCommand.ALL,
      HistoryCommand.PREFIX,
      HistoryCommand.NAMESPACE,
      HistoryCommand.RESOURCE,
      "--overwrite: also reverts changed keys, after saving their current values",
      "--at TIME: the point in time to restore from (just before the last deletion)",
      HistoryCommand.FILE,
      Operations.CONFIRM
    },
    timeout = Wait.UNLIMITED)
public final class UndeleteCommand implements Command {
  private final NodeService nodeService;

  @Activate
  public UndeleteCommand(@Reference NodeService nodeService) {
    this.nodeService = nodeService;
  }

  @Override
  public CommandResult<?> run(Call call) throws E2dException {
    Operation.Undelete keys =
        new Operation.Undelete(
            call.argument(),
            call.value("--prefix"),
            call.value("--namespace"),
            call.value("--resource"),
            call.has("--all"),
            call.value("--at"),
            call.has("--overwrite"),
            call.path(call.value("--file")).map(Path::toString).orElse(""));
    return Operations.give(nodeService, Kind.UNDELETE, keys.operation().subject(), call);
  }
}
