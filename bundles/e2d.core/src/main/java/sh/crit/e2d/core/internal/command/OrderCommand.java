package sh.crit.e2d.core.internal.command;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.service.Appliance;
import sh.crit.e2d.api.service.ClusterManager;
import sh.crit.e2d.api.service.Nodes;
import sh.crit.e2d.api.service.Order.Kind;
import sh.crit.e2d.api.service.OrderView;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.CommandSpec.Wait;
import sh.crit.e2d.spi.command.Orders;

/** The orders that core carries out. Each has the name of its {@link Kind}. */
@Component
@CommandSpec(
    name = "pause",
    summary = "the node changes nothing until resume, even after restarts",
    section = Section.MAINTENANCE,
    timeout = Wait.THREE_MINUTES,
    ownCluster = true)
@CommandSpec(
    name = "resume",
    summary = "ends pause and leave",
    section = Section.MAINTENANCE,
    flags = Orders.CONFIRM,
    timeout = Wait.THREE_MINUTES,
    ownCluster = true)
@CommandSpec(
    name = "move-leader",
    summary = "moves leadership to the named member, or to any other healthy voter",
    section = Section.MAINTENANCE,
    arguments = "[NAME]",
    timeout = Wait.THREE_MINUTES,
    ownCluster = true)
@CommandSpec(
    name = "restart",
    summary = "restarts the node's etcd, another node's, or all, one at a time",
    section = Section.MAINTENANCE,
    arguments = "[NODE]",
    flags = "--all: restarts every member of the cluster",
    timeout = Wait.UNLIMITED,
    ownCluster = true)
@CommandSpec(
    name = "upgrade",
    summary = "changes the node's etcd to a version like 3.6, to a path, or to the configured one",
    section = Section.MAINTENANCE,
    arguments = "[ETCD]",
    flags = {Orders.CONFIRM, Orders.WITHOUT_BACKUP},
    timeout = Wait.UNLIMITED,
    ownCluster = true)
@CommandSpec(
    name = "leave",
    summary = "the node leaves its cluster and does not join again until resume",
    section = Section.MAINTENANCE,
    flags = {Orders.CONFIRM, Orders.WITHOUT_BACKUP},
    timeout = Wait.THREE_MINUTES,
    ownCluster = true)
@CommandSpec(
    name = "remove",
    summary = "removes a member from the cluster",
    section = Section.MAINTENANCE,
    arguments = "NAME",
    flags = {Orders.CONFIRM, Orders.WITHOUT_BACKUP},
    timeout = Wait.THREE_MINUTES,
    ownCluster = true)
@CommandSpec(
    name = "bootstrap",
    summary = "founds a new, empty cluster on a node that waits because its data is lost",
    section = Section.REPAIR,
    flags = {"--new: founds a new, empty cluster without the old data", Orders.CONFIRM},
    required = "--new",
    timeout = Wait.THREE_MINUTES,
    ownCluster = true)
@CommandSpec(
    name = "recover",
    summary = "the cluster continues with the data of this node alone",
    section = Section.REPAIR,
    flags = {
      "--from NODE: the node whose data the cluster continues with",
      Orders.CONFIRM,
      Orders.WITHOUT_BACKUP
    },
    required = "--from",
    timeout = Wait.THREE_MINUTES,
    ownCluster = true)
@CommandSpec(
    name = "forget",
    summary = "gives up the unreachable nodes and stopped machines that hold up a restore",
    section = Section.REPAIR,
    arguments = "[MACHINE...]",
    flags = Orders.CONFIRM,
    timeout = Wait.THREE_MINUTES,
    ownCluster = true)
public final class OrderCommand implements Command {
  static final String NO_NODES =
      "the other nodes cannot be asked: gossip has not started yet or is stopping; try again soon";

  private final Appliance appliance;
  private final Optional<Nodes> nodes;

  @Activate
  public OrderCommand(@Reference ClusterManager appliance, @Reference Optional<Nodes> nodes) {
    this.appliance = appliance;
    this.nodes = nodes;
  }

  @Override
  public CommandResult<?> run(Call call) throws E2dException {
    Kind kind = Kind.valueOf(call.name().toUpperCase(Locale.ROOT).replace('-', '_'));
    String subject =
        call.has("--all") ? "all" : call.flag("--from").orElse(String.join(" ", call.arguments()));
    if (kind != Kind.RESTART || subject.isEmpty()) {
      return Orders.give(appliance, kind, subject, call);
    }
    // A node checks by itself whether its restart is safe.
    Nodes others = nodes.orElseThrow(() -> call.refused(NO_NODES));
    List<String> done =
        call.has("--all") ? others.restartAll(call.progress()) : others.restart(subject);
    return new CommandResult<>(new OrderView(Orders.typed(call), true, "", done), Orders::text);
  }
}
