package sh.crit.e2d.core.internal.command;

import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.etcd.process.EtcdProcess;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.snapshot.BackupOutlook;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;

/** Shows the state of the node. */
@Component
@CommandSpec(name = "status", summary = "shows the state of the node", section = Section.STATE)
public final class StatusCommand implements Command {
  private final NodeService nodeService;
  private final Optional<Snapshots> snapshots;
  private final Optional<EtcdProcess> etcd;

  @Activate
  public StatusCommand(
      @Reference NodeService nodeService,
      @Reference Optional<Snapshots> snapshots,
      @Reference Optional<EtcdProcess> etcd) {
    this.nodeService = nodeService;
    this.snapshots = snapshots;
    this.etcd = etcd;
  }

  @Override
  public CommandResult<?> run(Call call) {
    return new CommandResult<>(
        nodeService.nodeStatus(),
        (view, screen) -> StatusText.of(view, this::storedUntil, this::isBundled, screen),
        view -> view.state() == NodeStatus.RUNNING && view.alarms().isEmpty());
  }

  private boolean isBundled(String version) {
    try {
      return etcd.isPresent() && Files.exists(etcd.get().binaryManager().bundled(version));
    } catch (E2dException e) {
      return false;
    }
  }

  /**
   * Returns the time of the last change that was backed up. Waits only briefly for the backup
   * store, so that an unresponsive store hardly delays the command.
   *
   * @param store the name of one of two stores; empty if there is only one
   */
  private String storedUntil(String store) {
    return snapshots
        .map(first -> first.byName().getOrDefault(store, first))
        .flatMap(each ->
            each.outlook(Duration.ofSeconds(10), Duration.ofMillis(store.isEmpty() ? 500 : 250))
                .restorable())
        .map(BackupOutlook.Restorable::toTime)
        .orElse("");
  }
}
