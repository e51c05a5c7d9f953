package sh.crit.e2d.shell.internal.command;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.NodeStatus;
import sh.crit.e2d.api.service.Appliance;
import sh.crit.e2d.api.service.BackupOutlook;
import sh.crit.e2d.api.service.BackupView;
import sh.crit.e2d.api.service.DeliveryView;
import sh.crit.e2d.api.service.DiscoveryView;
import sh.crit.e2d.api.service.DoctorView;
import sh.crit.e2d.api.service.ExplanationView;
import sh.crit.e2d.api.service.ExportView;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.api.service.PageView;
import sh.crit.e2d.api.service.PlanView;
import sh.crit.e2d.api.service.PluginView;
import sh.crit.e2d.api.service.Snapshots;
import sh.crit.e2d.api.service.StatusView;
import sh.crit.e2d.commands.Command;
import sh.crit.e2d.commands.Flag;
import sh.crit.e2d.shell.internal.format.BackupText;
import sh.crit.e2d.shell.internal.format.DiscoveryText;
import sh.crit.e2d.shell.internal.format.DoctorText;
import sh.crit.e2d.shell.internal.format.ExplainText;
import sh.crit.e2d.shell.internal.format.ExportText;
import sh.crit.e2d.shell.internal.format.MembersText;
import sh.crit.e2d.shell.internal.format.MonitoringText;
import sh.crit.e2d.shell.internal.format.PlanText;
import sh.crit.e2d.shell.internal.format.PluginsText;
import sh.crit.e2d.shell.internal.format.StatusText;
import sh.crit.e2d.shell.internal.format.TextLayout;

/** The node's implementation of each command of {@link Command#ofNode}. */
public final class Handlers {
  private static final List<Handler<?>> ALL = all();

  /**
   * The answer of {@code shutdown}.
   *
   * @param stopped whether etcd has stopped; the appliance then stops by itself
   */
  public record Stopped(boolean stopped) {}

  private Handlers() {}

  private static List<Handler<?>> all() {
    List<Handler<?>> all = new ArrayList<>(questions());
    all.add(HealthHandler.of());
    all.add(UsageHandler.of());
    all.addAll(monitoring());
    all.addAll(backups());
    all.add(HistoryHandler.of(Command.HISTORY));
    all.add(HistoryHandler.of(Command.DIFF));
    all.add(DeletionsHandler.of());
    all.addAll(CertificatesHandlers.all());
    all.add(RestoreHandler.of());
    all.add(BundleHandler.of());
    all.add(ReportHandler.of());
    Command.ofNode().stream()
        .filter(command -> command.group() == Command.Group.ORDER)
        .forEach(command -> all.add(OrderHandler.of(command)));
    all.add(
        Handler.one(
            Command.SHUTDOWN,
            Stopped.class,
            (services, call, progress) -> {
              Appliance appliance = services.requireAppliance();
              appliance.shutdown();
              return new Stopped(!appliance.isCompanion());
            },
            answer -> true,
            (answer, screen) ->
                (answer.stopped() ? "etcd has stopped; " : "") + "the appliance shuts down"));
    return List.copyOf(all);
  }

  private static List<Handler<?>> questions() {
    return List.of(
        Handler.one(
            Command.STATUS,
            StatusView.class,
            (services, call, progress) -> services.requireAppliance().status(),
            status -> status.state() == NodeStatus.RUNNING && status.alarms().isEmpty(),
            StatusText::of),
        Handler.list(
            Command.MEMBERS,
            MemberView.class,
            (services, call, progress) -> services.requireAppliance().members(),
            member -> member.status() == MemberView.Status.HEALTHY,
            MembersText::of),
        Handler.one(
            Command.PLAN,
            PlanView.class,
            (services, call, progress) -> services.requireAppliance().plan(),
            plan -> true,
            PlanText::of),
        Handler.list(
            Command.EXPLAIN,
            ExplanationView.class,
            (services, call, progress) -> services.requireAppliance().explain(call.limit()),
            decision -> true,
            ExplainText::of),
        Handler.one(
            Command.DISCOVER,
            DiscoveryView.class,
            (services, call, progress) -> services.requireAppliance().discover(),
            discovery -> discovery.problem().isEmpty(),
            DiscoveryText::of),
        Handler.list(
            Command.PLUGINS,
            PluginView.class,
            (services, call, progress) -> services.requirePlugins().plugins(),
            plugin -> plugin.state() == PluginView.State.ACTIVE,
            PluginsText::of));
  }

  private static List<Handler<?>> monitoring() {
    return List.of(
        Handler.one(
            Command.DOCTOR,
            DoctorView.class,
            (services, call, progress) -> services.requireDoctor().examine(),
            DoctorView::passed,
            DoctorText::of),
        Handler.one(
            Command.PAGE,
            PageView.class,
            (services, call, progress) -> services.requireMonitoring().page(),
            page -> true,
            MonitoringText::page),
        Handler.list(
            Command.TEST_ALERT,
            DeliveryView.class,
            (services, call, progress) -> services.requireMonitoring().testAlert(),
            delivery -> delivery.problem().isEmpty(),
            MonitoringText::deliveries));
  }

  private static List<Handler<?>> backups() {
    return List.of(
        backup(
            Command.SNAPSHOT,
            (services, call, progress) ->
                services.requireSnapshots().make(call.has(Flag.REPLACE_NEWER), progress)),
        backup(
            Command.SNAPSHOT_VERIFY,
            (services, call, progress) ->
                services.requireSnapshots().verify(call.name(), progress)),
        backup(
            Command.SNAPSHOT_COPY,
            (services, call, progress) ->
                services.requireSnapshots().copy(call.name(), call.value(Flag.URL), progress)),
        Handler.list(
            Command.SNAPSHOT_LIST,
            BackupView.class,
            (services, call, progress) -> listed(services.requireSnapshots(), progress),
            backup -> true,
            BackupText::all),
        Handler.one(
            Command.SNAPSHOT_STATUS,
            BackupText.State.class,
            (services, call, progress) -> backupState(services.requireSnapshots()),
            state -> state.problem().isEmpty(),
            BackupText::state),
        Handler.one(
            Command.SNAPSHOT_DRILL,
            Snapshots.Drill.class,
            (services, call, progress) -> services.requireSnapshots().drill(call.name(), progress),
            drill -> true,
            BackupText::drilled),
        export(),
        prune());
  }

  private static Handler<ExportView> export() {
    return Handler.one(
        Command.SNAPSHOT_EXPORT,
        ExportView.class,
        (services, call, progress) ->
            services
                .requireSnapshots()
                .export(call.name(), call.value(Flag.AT), call.path(Flag.NEW_FILE), progress),
        export -> true,
        ExportText::of);
  }

  /** A problem with a backup is reported as a failure, so every answer is good. */
  private static Handler<BackupView> backup(Command command, Handler.Work<BackupView> work) {
    return Handler.one(command, BackupView.class, work, backup -> true, BackupText::one);
  }

  private static Handler<?> prune() {
    return Handler.one(
        Command.SNAPSHOT_PRUNE,
        BackupText.Pruned.class,
        (services, call, progress) -> {
          boolean dryRun = call.has(Flag.DRY_RUN);
          return new BackupText.Pruned(dryRun, services.requireSnapshots().prune(dryRun));
        },
        pruned -> true,
        BackupText::pruned);
  }

  static Handler<?> of(Command command) {
    return ALL.stream()
        .filter(handler -> handler.command() == command)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(command + " has no handler"));
  }

  /**
   * An answer with the command that can format and judge it. Empty for values of other commands.
   */
  public static Optional<CommandResult<?>> answer(Object value) {
    if (value instanceof JsonText json) {
      return Optional.of(json.answer());
    } else if (value instanceof CommandResultList list) {
      return Optional.of(list.answer());
    } else if (value == null) {
      return Optional.empty();
    }
    return ALL.stream()
        .<CommandResult<?>>flatMap(handler -> handler.answer(value).stream())
        .findFirst();
  }

  private static BackupText.State backupState(Snapshots snapshots) {
    BackupOutlook outlook = outlook(snapshots);
    return BackupText.State.of(snapshots.state(), outlook);
  }

  /** The list has only full backups, of which even the newest may be a day old. */
  private static List<BackupView> listed(Snapshots snapshots, Consumer<String> progress)
      throws E2dException {
    List<BackupView> backups = snapshots.list();
    outlook(snapshots)
        .restorable()
        .flatMap(stored -> BackupText.anySecond(stored, TextLayout.PLAIN))
        .ifPresent(
            time -> progress.accept("with the stored changes, " + time + " can be restored"));
    return backups;
  }

  static String ofNewestBackup(Services services, Function<BackupView, String> field) {
    return services.snapshots().map(each -> each.state().newest()).map(field).orElse("");
  }

  /** The time of the last stored change. A store that hangs must hardly delay {@code status}. */
  static String storedUntil(Services services) {
    return services
        .snapshots()
        .flatMap(each -> each.outlook(Duration.ofSeconds(10), Duration.ofMillis(500)).restorable())
        .map(BackupOutlook.Restorable::toTime)
        .orElse("");
  }

  /** People ask for the status when the store hangs, so it is not waited for long. */
  private static BackupOutlook outlook(Snapshots snapshots) {
    return snapshots.outlook(Duration.ZERO, Duration.ofSeconds(3));
  }
}
