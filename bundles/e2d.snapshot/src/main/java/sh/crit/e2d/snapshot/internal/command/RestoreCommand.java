package sh.crit.e2d.snapshot.internal.command;

import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.text.TypedTime;
import sh.crit.e2d.internal.node.ClusterManager;
import sh.crit.e2d.internal.node.CompanionView;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.operation.Operation.Kind;
import sh.crit.e2d.internal.operation.Operations;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.CommandSpec.Wait;

/** Restores the running cluster, or unpacks a backup without affecting any running process. */
@Component
@CommandSpec(
    name = "restore",
    summary = "restores the cluster from a backup; --at does a point-in-time recovery",
    section = Section.BACKUPS,
    arguments = "[BACKUP]",
    flags = {
      "--to DIR: restores into this new data directory instead; BACKUP defaults to the latest",
      "--at TIME: the target of a point-in-time recovery (PITR)",
      Operations.CONFIRM,
      Operations.WITHOUT_BACKUP
    },
    timeout = Wait.UNLIMITED,
    unavailable = SnapshotCommand.NONE)
public final class RestoreCommand implements Command {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreCommand.class);

  private final Snapshots snapshots;
  private final NodeService nodeService;

  @Activate
  public RestoreCommand(@Reference Snapshots snapshots, @Reference NodeService nodeService) {
    this.snapshots = snapshots;
    this.nodeService = nodeService;
  }

  @Override
  public CommandResult<?> run(Call call) throws E2dException {
    Instant at = call.has("--at") ? time(call) : null;
    if (call.has("--to")) {
      return unpack(call, at);
    }
    if (!(nodeService instanceof ClusterManager)) {
      throw call.refused(
          CompanionView.REFUSAL
              + "; e2d snapshot export writes a file that you can restore with the tools that manage etcd");
    }
    // Do not default to the newest backup, because it may not be the right one.
    if (!call.has("--at") && call.argument().isEmpty()) {
      throw call.wrong(
          "needs the ID of a backup (see e2d snapshot list) or --at TIME to restore the"
              + " running cluster; with --to DIR it unpacks one into a new data directory");
    }
    // Resolve a time to a backup ID here, so that the operator confirms exactly the state that was
    // shown.
    Snapshots.Target target = snapshots.find(state(call), at);
    String id = target.id();
    if (!target.note().isEmpty()) {
      call.progress().accept(target.note());
    }
    Map<String, String> flags = new LinkedHashMap<>(call.flags());
    flags.remove("--at");
    return Operations.give(
        nodeService,
        Kind.RESTORE,
        id,
        new Call(call.name(), List.of(id), flags, call.progress(), call.download(), call.editor()));
  }

  private CommandResult<?> unpack(Call call, Instant at) throws E2dException {
    for (String flag : List.of("--confirm", "--without-backup")) {
      if (call.has(flag)) {
        throw call.wrong(flag + " applies only to the running cluster, not to --to");
      }
    }
    Path to = call.path(call.value("--to")).orElseThrow();
    BackupView backup = snapshots.unpack(state(call), at, to, call.progress());
    try {
      // Report newer backups on other nodes, because each node may keep its backups on its own
      // disk.
      nodeService.newerBackups(backup.id()).forEach(call.progress());
    } catch (E2dException e) {
      LOG.debug("the other nodes were not asked for newer backups", e);
    }
    return new CommandResult<>(
        new BackupText.Unpacked(to.toString(), backup), BackupText::unpacked);
  }

  /** Returns the ID of the state to restore, which includes the revision if {@code --at} is one. */
  private String state(Call call) throws E2dException {
    String typed = call.value("--at");
    if (!TypedTime.isRevision(typed)) {
      return call.argument();
    }
    return call.argument().isEmpty()
        ? snapshots.stateAt(Long.parseLong(typed))
        : call.argument() + "@" + typed;
  }

  /** Parses {@code --at} as a time. Returns null if its value is a revision. */
  private static Instant time(Call call) throws E2dException {
    if (call.argument().contains("@")) {
      throw call.wrong("takes ID@REVISION or --at TIME, not both");
    }
    String typed = call.value("--at");
    if (TypedTime.isRevision(typed)) {
      return null;
    }
    try {
      Instant time = TypedTime.parse(typed, ZonedDateTime.now(ZoneId.systemDefault()));
      if (!TypedTime.hasOffset(typed)) {
        call.progress().accept("--at " + typed + " is " + HumanText.time(time));
      }
      return time;
    } catch (IllegalArgumentException e) {
      throw call.wrong("--at: " + e.getMessage());
    }
  }
}
