package sh.crit.e2d.launcher.internal;

import static sh.crit.e2d.commands.CommandParser.usage;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.StopReport.Pids;
import sh.crit.e2d.launcher.internal.node.ArchiveTraining;
import sh.crit.e2d.launcher.internal.node.ConfigurationChecker.Checked;
import sh.crit.e2d.launcher.internal.node.ConfigurationChoice;
import sh.crit.e2d.launcher.internal.node.EtcdFirst;
import sh.crit.e2d.launcher.internal.node.LaunchLogging;
import sh.crit.e2d.launcher.internal.node.NamedPeers;
import sh.crit.e2d.launcher.internal.node.NodeRun;
import sh.crit.e2d.launcher.internal.node.Readiness;
import sh.crit.e2d.launcher.internal.node.StartChecks;
import sh.crit.e2d.launcher.internal.node.StartWait;
import sh.crit.e2d.launcher.internal.node.Starter;
import sh.crit.e2d.launcher.internal.node.Stopper;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;

/** The commands that start and stop the process of a node. */
@CommandSpec(
    name = "run",
    summary = "runs the node in the foreground; -c - reads the configuration from standard input",
    section = Section.NODE,
    flags = "--background")
@CommandSpec(
    name = "start",
    summary = "starts the node in the background, and waits until it is ready or blocked",
    section = Section.NODE)
@CommandSpec(name = "stop", summary = "stops etcd gracefully, then e2d", section = Section.NODE)
@CommandSpec(
    name = "detach",
    summary = "stops e2d, but leaves etcd running",
    section = Section.NODE)
@CommandSpec(name = "train")
record LifecycleCommands(OfflineContext context) implements OfflineCommand {
  /**
   * The exit code after a detach, which stops e2d but leaves etcd running. It is EX_TEMPFAIL, after
   * which service managers restart e2d at once.
   */
  private static final int DETACHED = 75;

  @Override
  public int run(Call call) throws E2dException, InterruptedException {
    return switch (call.name()) {
      case "run" -> runNode(call);
      case "start" -> start(call);
      case "stop" -> stop(call);
      case "detach" -> detach(call);
      case "train" -> train();
      default -> throw new IllegalArgumentException(call.name());
    };
  }

  private int runNode(Call call) throws E2dException, InterruptedException {
    ConfigurationChoice choice = context.choice(call);
    context.useNodeStandardError();
    Checked node = context.checker().check(choice);
    boolean waited = false;
    while (node.location().awaited().isPresent()) {
      if (!awaitData(node.files(), choice)) {
        return OfflineContext.SUCCESS;
      }
      waited = true;
      node = context.checker().check(choice);
    }
    EtcdFirst first = startEtcdFirst(node, choice);
    if (StartWait.ownName(node).isPresent()) {
      if (!awaitOwnName(node.files(), choice)) {
        return OfflineContext.SUCCESS;
      }
      waited = true;
      node = context.checker().check(choice);
    }
    boolean background = call.has("--background");
    if (!background || waited) {
      requireStartable(node);
    } else {
      // Skips the other preflight checks, because the parent process (e2d start) has just run them.
      StartChecks.require(node.files());
    }
    List<String> unremembered =
        node.location().remember().filter(any -> !isContainer()).stream().toList();
    LaunchLogging.e2d(context.process().layout(), background ? node.files().logs() : null);
    first.report();
    List<Path> memory = node.location().memory().directories();
    NodeRun run = new NodeRun(context.process().layout(), Versions.own(), memory, unremembered);
    return run.run(node, choice) ? DETACHED : OfflineContext.SUCCESS;
  }

  /**
   * Whether e2d runs in a container, where volumes are always mounted before e2d starts. False for
   * a systemd service, which has no such guarantee.
   */
  private boolean isContainer() {
    Map<String, String> environment = context.process().environment();
    return !environment.containsKey("INVOCATION_ID")
        && (environment.containsKey("KUBERNETES_SERVICE_HOST")
            || Files.exists(Path.of("/.dockerenv"))
            || Files.exists(Path.of("/run/.containerenv")));
  }

  /** Waits until the node's data is available, or until another data directory is configured. */
  private boolean awaitData(NodeFiles files, ConfigurationChoice choice)
      throws E2dException, InterruptedException {
    return new StartWait(files)
        .await(
            () ->
                Optional.of(context.checker().check(choice))
                    .filter(node -> node.files().equals(files))
                    .flatMap(node -> node.location().awaited()),
            context::say);
  }

  private EtcdFirst startEtcdFirst(Checked node, ConfigurationChoice choice) {
    EtcdFirst first =
        new EtcdFirst(
            context.process().layout().home(),
            choice,
            context.process().environment(),
            node.configuration().network(),
            (int)
                Stream.of(Keys.SNAPSHOT_FILE, Keys.SNAPSHOT_SECONDARY)
                    .flatMap(key -> node.configuration().get(key).stream())
                    .count());
    first.start(
        node.files(),
        new NamedPeers(context.process().layout(), Versions.own(), node.configuration())::areOnly);
    return first;
  }

  /**
   * Waits until the node's own host name resolves. The configuration is read again at each check,
   * so that correcting it also ends the wait.
   */
  private boolean awaitOwnName(NodeFiles files, ConfigurationChoice choice)
      throws E2dException, InterruptedException {
    return new StartWait(files)
        .await(() -> StartWait.ownName(context.checker().check(choice)), context::say);
  }

  private int start(Call call) throws E2dException, InterruptedException {
    ConfigurationChoice choice = context.choice(call);
    if (choice.text().isPresent()) {
      throw usage("start cannot read standard input; use e2d run -c -, or start -c FILE");
    }
    Checked node = context.checker().check(choice);
    requireSameDataDir(node, choice);
    Starter starter = new Starter(context.process().layout(), node, context::say);
    Optional<Readiness> running = starter.alreadyRunning();
    boolean late = node.location().awaited().isPresent();
    if (running.isEmpty()) {
      if (!late && StartWait.ownName(node).isEmpty()) {
        requireStartable(node);
      }
      choice.file().ifPresent(context::remember);
    }
    Readiness outcome = running.isPresent() ? running.get() : starter.start(choice, late);
    String text = running.isPresent() ? "already started: " + outcome.report() : outcome.report();
    context.process().out().println(call.json() ? outcome.json() : text);
    return outcome.serves() ? OfflineContext.SUCCESS : OfflineContext.DEGRADED;
  }

  /**
   * Refuses to start with the system service's configuration file if the data directory is set only
   * in the service's environment. This command lacks that environment, so it would start an empty
   * cluster in the default directory.
   */
  private void requireSameDataDir(Checked node, ConfigurationChoice choice) throws E2dException {
    Optional<Path> ofService = context.node(choice).dataDirOfService();
    if (!context.process().environment().containsKey("E2D_DATA_DIR")
        && ofService.filter(dir -> !dir.equals(node.files().dataDir())).isPresent()) {
      throw usage(
          "only the service's environment sets the data directory "
              + ofService.get()
              + "; use systemctl start e2d, or set dataDir in "
              + choice.label());
    }
  }

  private void requireStartable(Checked node) throws E2dException {
    StartChecks.require(node.files());
    node.preflight().forEach(context::warn);
  }

  private int stop(Call call) throws E2dException, InterruptedException {
    NodeFiles files = context.checker().files(context.choice(call));
    Stopper.Stopped stopped = new Stopper(files).stop();
    return context.answer(
        call,
        new Pids(
            files.dataDir().toString(), stopped.appliance().orElse(0), stopped.etcd().orElse(0)),
        StopReport.of(stopped, files) + "\n");
  }

  private int detach(Call call) throws E2dException, InterruptedException {
    NodeFiles files = context.checker().files(context.choice(call));
    Stopper.Stopped ended = new Stopper(files).detach();
    return context.answer(
        call,
        new Pids(files.dataDir().toString(), ended.appliance().orElse(0), ended.etcd().orElse(0)),
        StopReport.ofDetached(ended, files) + "\n");
  }

  /** Runs during installation, and records which classes e2d loads, for the JVM's class archive. */
  private int train() throws E2dException, InterruptedException {
    LaunchLogging.e2d(context.process().layout(), null);
    new ArchiveTraining(context.process().layout(), Versions.own()).run(context.checker());
    return OfflineContext.SUCCESS;
  }
}
