package sh.crit.e2d.snapshot.internal.command;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.service.DoctorView;
import sh.crit.e2d.doctor.DoctorText;
import sh.crit.e2d.internal.snapshot.BackupOutlook;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.ExportView;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.snapshot.internal.pipeline.Restore;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.CommandSpec.Wait;
import sh.crit.e2d.spi.command.TextLayout;

/** Makes, lists, tests and copies backups. A problem with a backup makes the command fail. */
@Component
@CommandSpec(
    name = "snapshot",
    summary = "takes a full backup now, unless nothing has changed since the last one",
    section = Section.BACKUPS,
    flags =
        "--replace-newer: makes this cluster the store's owner, despite newer backups or another cluster's",
    timeout = Wait.UNLIMITED,
    unavailable = SnapshotCommand.NONE)
@CommandSpec(
    name = "snapshot list",
    summary = "lists the full backups, newest first; -o json has all details",
    section = Section.BACKUPS,
    flags = SnapshotCommand.URL,
    timeout = Wait.THREE_MINUTES,
    unavailable = SnapshotCommand.NONE)
@CommandSpec(
    name = "snapshot status",
    summary = "shows the latest backup, the recovery window and the expected restore time",
    section = Section.BACKUPS,
    flags = SnapshotCommand.OWN_URL,
    timeout = Wait.THREE_MINUTES,
    unavailable = SnapshotCommand.NONE)
@CommandSpec(
    name = "snapshot verify",
    summary = "reads a backup back (default: the latest) and verifies its integrity",
    section = Section.BACKUPS,
    arguments = "[BACKUP]",
    flags = SnapshotCommand.URL,
    timeout = Wait.UNLIMITED,
    unavailable = SnapshotCommand.NONE)
@CommandSpec(
    name = "snapshot drill",
    summary = "runs a restore test of a backup (default: the latest) in a temporary etcd",
    section = Section.BACKUPS,
    arguments = "[BACKUP]",
    flags = SnapshotCommand.URL,
    timeout = Wait.UNLIMITED,
    unavailable = SnapshotCommand.NONE)
@CommandSpec(
    name = "snapshot copy",
    summary = "copies a backup (default: the latest) and its incremental backups to another store",
    section = Section.BACKUPS,
    arguments = "[BACKUP]",
    flags = "--url URL: URL of the other store, like snapshot.file",
    required = "--url",
    timeout = Wait.UNLIMITED,
    unavailable = SnapshotCommand.NONE)
@CommandSpec(
    name = "snapshot export",
    summary = "writes a backup or a point in time to an etcd snapshot file; needs no running node",
    section = Section.BACKUPS,
    arguments = "[BACKUP]",
    flags = {
      "--file FILE: the snapshot file to create",
      "--control-plane DIR: a new directory for the saved Kubernetes files and the restore steps",
      "--at TIME: the point in time to export (the latest)"
    },
    required = "--file",
    timeout = Wait.UNLIMITED,
    unavailable = SnapshotCommand.NONE)
@CommandSpec(
    name = "snapshot rescue",
    summary = "copies an earlier state of a versioned bucket to a new store; needs no running node",
    section = Section.BACKUPS,
    flags = {
      "--at TIME: a time before the bucket was damaged; cannot be a revision",
      "--to URL: URL of the new store, like snapshot.file"
    },
    required = {"--at", "--to"},
    timeout = Wait.UNLIMITED,
    unavailable = SnapshotCommand.NONE)
@CommandSpec(
    name = "snapshot check",
    summary = "tests the backup store, and warns about unsafe or expensive settings",
    section = Section.BACKUPS,
    flags = SnapshotCommand.URL,
    unavailable = SnapshotCommand.NONE)
@CommandSpec(
    name = "snapshot prune",
    summary = "deletes the backups that retention does not keep",
    section = Section.BACKUPS,
    flags = {SnapshotCommand.OWN_URL, "--dry-run: only shows what would be done"},
    timeout = Wait.THREE_MINUTES,
    unavailable = SnapshotCommand.NONE)
// Tells the command line whether to pass a command with this URL to the node.
@CommandSpec(name = "snapshot uses", arguments = "URL", unavailable = SnapshotCommand.NONE)
public final class SnapshotCommand implements Command {
  static final String NONE = "no backups are configured: set snapshot.file";
  static final String URL = "--url URL: a store's URL, or secondary (snapshot.file)";
  static final String OWN_URL = "--url URL: the URL of one of this node's stores, or secondary";

  private final Snapshots snapshots;

  @Activate
  public SnapshotCommand(@Reference Snapshots snapshots) {
    this.snapshots = snapshots;
  }

  @Override
  public CommandResult<?> run(Call call) throws E2dException {
    String id = call.argument();
    Consumer<String> progress = call.progress();
    return switch (call.name()) {
      case "snapshot" -> one(snapshots.make(call.has("--replace-newer"), progress));
      case "snapshot verify" -> one(store(call).verify(id, progress));
      case "snapshot copy" -> one(snapshots.copy(id, call.value("--url"), progress));
      case "snapshot list" -> new CommandResult<>(list(call), BackupText::all);
      case "snapshot status" ->
          new CommandResult<>(
              status(store(call), !call.has("--url")), BackupText::state, BackupText.State::isFine);
      case "snapshot uses" ->
          new CommandResult<>(
              !StoreChoice.candidates(snapshots, id).isEmpty(),
              (uses, screen) -> uses.toString(),
              uses -> uses);
      case "snapshot drill" ->
          new CommandResult<>(testRestore(store(call), id, progress), BackupText::testRestored);
      case "snapshot export" -> export(call);
      case "snapshot rescue" ->
          new CommandResult<>(
              snapshots.rescue(call.value("--at"), call.value("--to"), progress),
              BackupText::rescued,
              view -> view.problems().isEmpty());
      case "snapshot check" ->
          new CommandResult<>(
              new DoctorView(true, store(call).check("this machine")),
              DoctorText::of,
              DoctorView::passed);
      case "snapshot prune" -> {
        boolean dryRun = call.has("--dry-run");
        yield new CommandResult<>(
            new BackupText.Pruned(dryRun, store(call).prune(dryRun)), BackupText::pruned);
      }
      default -> throw new IllegalArgumentException(call.name());
    };
  }

  private Snapshots store(Call call) throws E2dException {
    return StoreChoice.of(snapshots, call);
  }

  private CommandResult<ExportView> export(Call call) throws E2dException {
    Path file = call.path(call.value("--file")).orElseThrow();
    Optional<Path> directory = call.path(call.value("--control-plane"));
    String at = call.value("--at");
    return new CommandResult<>(
        directory.isEmpty()
            ? snapshots.export(call.argument(), at, file, call.progress())
            : snapshots.exportControlPlane(
                call.argument(), at, file, directory.get(), call.progress()),
        BackupText::exported,
        view -> view.controlPlane().map(files -> files.problems().isEmpty()).orElse(true));
  }

  private static CommandResult<BackupView> one(BackupView backup) {
    return new CommandResult<>(backup, BackupText::one);
  }

  private static BackupText.State status(Snapshots store, boolean both) {
    Optional<BackupText.State> second =
        store.secondary().filter(any -> both).map(its -> status(its, false));
    BackupOutlook outlook = outlook(store);
    return BackupText.State.of(store.state(), outlook, store.controlPlaneState(), second);
  }

  /**
   * Lists the full backups, and reports the point-in-time recovery window as a progress message.
   * The list alone would mislead, because even the newest full backup may be a day old.
   */
  private List<BackupView> list(Call call) throws E2dException {
    Consumer<String> progress = call.progress();
    Snapshots store = store(call);
    if (!call.has("--url") && store.secondary().isPresent()) {
      progress.accept(
          "there is a second store, %s; list it with --url secondary"
              .formatted(store.secondary().get().state().withoutQuery()));
    }
    List<BackupView> backups = store.list();
    boolean several =
        backups.stream().map(BackupView::clusterId).filter(id -> !id.isEmpty()).distinct().count()
            > 1;
    BackupView newest = several ? store.state().newest() : null;
    String changes =
        "with the incremental backups"
            + (newest == null ? "" : " of cluster " + newest.clusterId());
    Optional.ofNullable(store.state().newest())
        .map(BackupView::id)
        .filter(id -> backups.stream().skip(1).anyMatch(backup -> backup.id().equals(id)))
        .ifPresent(id -> progress.accept("no backup after " + id + " is restored automatically"));
    outlook(store)
        .restorable()
        .flatMap(stored -> BackupText.anySecond(stored, TextLayout.PLAIN))
        .ifPresent(time -> progress.accept(changes + ", " + time + " can be restored"));
    return backups;
  }

  /**
   * Returns the recovery window and the store's traffic. It waits only briefly for the store,
   * because operators ask for the status precisely when the store hangs.
   */
  private static BackupOutlook outlook(Snapshots store) {
    return store.outlook(Duration.ZERO, Duration.ofSeconds(3));
  }

  private static Snapshots.TestRestore testRestore(
      Snapshots snapshots, String id, Consumer<String> progress) throws E2dException {
    try {
      return snapshots.testRestore(id, progress);
    } catch (E2dException e) {
      throw Restore.askingForKeyFlag(e);
    }
  }
}
