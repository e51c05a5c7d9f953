package sh.crit.e2d.core.internal.command;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.core.internal.osgi.Nodes;
import sh.crit.e2d.internal.node.ClusterManager;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.operation.Operation.Kind;
import sh.crit.e2d.internal.operation.OperationView;
import sh.crit.e2d.internal.operation.Operations;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.CommandSpec.Wait;

/** Implements the maintenance and repair commands. Each is named after its {@link Kind}. */
@Component
@CommandSpec(
    name = "pause",
    summary = "suspends this node's automatic actions until you run resume (maintenance mode)",
    section = Section.MAINTENANCE,
    timeout = Wait.THREE_MINUTES,
    ownCluster = true)
@CommandSpec(
    name = "resume",
    summary = "resumes normal operation after pause or leave",
    section = Section.MAINTENANCE,
    flags = OperationCommand.CONFIRM_IF_NEEDED,
    timeout = Wait.THREE_MINUTES,
    ownCluster = true)
@CommandSpec(
    name = "move-leader",
    summary = "transfers leadership to NAME, or to any other healthy voting member",
    section = Section.MAINTENANCE,
    arguments = "[NAME]",
    timeout = Wait.THREE_MINUTES,
    ownCluster = true)
@CommandSpec(
    name = "restart",
    summary = "restarts etcd on this node or on NODE; --all does a rolling restart",
    section = Section.MAINTENANCE,
    arguments = "[NODE]",
    flags = "--all: restarts every member of the cluster",
    timeout = Wait.UNLIMITED,
    ownCluster = true)
@CommandSpec(
    name = "upgrade",
    summary = "switches this node's etcd to a version such as 3.6, a binary, or the configured one",
    section = Section.MAINTENANCE,
    arguments = "[ETCD]",
    flags = {OperationCommand.CONFIRM_IF_NEEDED, Operations.WITHOUT_BACKUP},
    timeout = Wait.UNLIMITED,
    ownCluster = true)
@CommandSpec(
    name = "leave",
    summary = "removes this node from the cluster until you run resume",
    section = Section.MAINTENANCE,
    flags = {Operations.CONFIRM, Operations.WITHOUT_BACKUP},
    timeout = Wait.THREE_MINUTES,
    ownCluster = true)
@CommandSpec(
    name = "remove",
    summary = "removes a member from the cluster",
    section = Section.MAINTENANCE,
    arguments = "NAME",
    flags = {Operations.CONFIRM, Operations.WITHOUT_BACKUP},
    timeout = Wait.THREE_MINUTES,
    ownCluster = true)
@CommandSpec(
    name = "bootstrap",
    summary = "bootstraps a new, empty cluster on a node that has lost its data",
    section = Section.REPAIR,
    flags = {
      "--new: acknowledges that the new cluster starts without the old data",
      Operations.CONFIRM
    },
    required = "--new",
    timeout = Wait.THREE_MINUTES,
    ownCluster = true)
@CommandSpec(
    name = "recover",
    summary = "recovers from quorum loss, using only this node's data",
    section = Section.REPAIR,
    flags = {
      "--from NODE: the node whose data the recovered cluster uses",
      Operations.CONFIRM,
      Operations.WITHOUT_BACKUP
    },
    required = "--from",
    timeout = Wait.THREE_MINUTES,
    ownCluster = true)
@CommandSpec(
    name = "forget",
    summary =
        "lets a restore proceed without unreachable nodes or stopped machines; risks split brain",
    section = Section.REPAIR,
    arguments = "[MACHINE...]",
    flags = Operations.CONFIRM,
    timeout = Wait.THREE_MINUTES,
    ownCluster = true)
public final class OperationCommand implements Command {
  /** The help text of {@code --confirm}, for commands that only sometimes need confirmation. */
  static final String CONFIRM_IF_NEEDED =
      "--confirm PLAN: confirms a plan; if none is needed, the command runs immediately";

  static final String NO_NODES =
      "the other nodes cannot be asked: gossip has not started yet or is stopping; try again soon";

  private final NodeService nodeService;
  private final Optional<Nodes> nodes;

  @Activate
  public OperationCommand(@Reference ClusterManager nodeService, @Reference Optional<Nodes> nodes) {
    this.nodeService = nodeService;
    this.nodes = nodes;
  }

  @Override
  public CommandResult<?> run(Call call) throws E2dException {
    Kind kind = Kind.valueOf(call.name().toUpperCase(Locale.ROOT).replace('-', '_'));
    String subject =
        call.has("--all") ? "all" : call.flag("--from").orElse(String.join(" ", call.arguments()));
    if (kind != Kind.RESTART || subject.isEmpty()) {
      return Operations.give(nodeService, kind, subject, call);
    }
    // The node that is asked to restart checks whether that is safe.
    Nodes others = nodes.orElseThrow(() -> call.refused(NO_NODES));
    List<String> done =
        call.has("--all") ? others.restartAll(call.progress()) : others.restart(subject);
    return new CommandResult<>(
        new OperationView(Operations.typed(call), true, "", done), Operations::text);
  }
}
