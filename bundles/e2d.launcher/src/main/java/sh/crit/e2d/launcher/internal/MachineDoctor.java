package sh.crit.e2d.launcher.internal;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.service.DoctorView;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.commands.CommandParser;
import sh.crit.e2d.common.json.ViewJson;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.ConfigurationProblem;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.Preflight;
import sh.crit.e2d.doctor.DiskCheck;
import sh.crit.e2d.doctor.DoctorText;
import sh.crit.e2d.doctor.LimitChecks;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.node.CompanionView;
import sh.crit.e2d.launcher.internal.doctor.Rendezvous;
import sh.crit.e2d.launcher.internal.node.ConfigurationChecker;
import sh.crit.e2d.launcher.internal.node.ConfigurationChoice;
import sh.crit.e2d.launcher.internal.node.StartWait;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.TextLayout;

/**
 * {@code e2d doctor}: has the running node do the checks. If no node runs, checks whether this
 * machine is fit for its configuration.
 */
@CommandSpec(
    name = "doctor",
    flags = {
      "--peers HOST,...: without a running node: the addresses of all new machines",
      "--wait SECONDS: without a running node: how long to listen for the other machines (60; 0 if it has data)"
    })
record MachineDoctor(OfflineContext context) implements OfflineCommand {
  private static final Duration WAIT = Duration.ofMinutes(1);

  @Override
  public int run(Call call) throws E2dException, InterruptedException {
    ConfigurationChoice choice = context.choice(call);
    try {
      int code = new RemoteCommands(context).ask(call, context.checker().files(choice));
      if (call.has("--peers") || call.has("--wait")) {
        context.warn("--peers and --wait have no effect while the node runs");
      }
      return code;
    } catch (E2dException e) {
      if (e.code() != ErrorCode.NOT_RUNNING) {
        throw e;
      }
    }
    OptionalInt done = ServiceVariables.rerun(context, call, choice);
    if (done.isPresent()) {
      return done.getAsInt();
    }
    DoctorView view = examine(call, choice, context.node(choice).read());
    context.print(
        (call.json() ? ViewJson.write(view) : DoctorText.of(view, TextLayout.PLAIN))
            + System.lineSeparator());
    return view.passed() ? OfflineContext.SUCCESS : OfflineContext.DEGRADED;
  }

  private DoctorView examine(
      Call call, ConfigurationChoice choice, ConfigurationChecker.Checked checked)
      throws E2dException, InterruptedException {
    Configuration configuration = ofOwnCluster(checked);
    List<HostPort> peers = peers(call, configuration);
    String name = configuration.get(Keys.NAME);
    String node = name.isEmpty() ? configuration.network().gossip().advertised().toString() : name;
    List<Finding> findings =
        new ArrayList<>(ofConfiguration(node, context.node(choice).validate()));
    findings.add(ofDisk(node, checked));
    LimitChecks limits = LimitChecks.of(node, ProcessHandle.current().pid(), "this command");
    findings.add(limits.memory(configuration.quotaBytes()));
    findings.add(limits.files());
    if (configuration.get(Keys.SNAPSHOT_FILE).isPresent()) {
      findings.addAll(ofStore(node, choice, Map.of()));
    }
    configuration
        .get(Keys.SNAPSHOT_SECONDARY)
        .ifPresent(url -> findings.addAll(ofSecondStore(node, choice, url)));
    Duration wait = waitOf(call, checked.files());
    if (!wait.isZero() && configuration.requiredClusterSize() > 1) {
      context.say(
          "no node runs here; listening on its ports for up to "
              + wait.toSeconds()
              + " s; run e2d doctor on the other machines now");
    } else {
      context.say("no node runs here; checking this machine by its configuration");
    }
    findings.addAll(new Rendezvous(node, configuration).run(peers, wait));
    return new DoctorView(false, findings);
  }

  private Finding ofDisk(String node, ConfigurationChecker.Checked checked) {
    return checked
        .location()
        .awaited()
        .map(data ->
            new Finding(
                node,
                "disk",
                Result.FAILED,
                "a node would wait for " + data.line(),
                StartWait.action(data.code())))
        .orElseGet(() ->
            new DiskCheck(checked.files().home(), checked.configuration().timers()).run(node));
  }

  private List<Finding> ofSecondStore(String node, ConfigurationChoice choice, String url) {
    return ofStore(node, choice, Map.of("--url", url)).stream()
        .map(each ->
            new Finding(
                node, each.check(), each.result(), "second store: " + each.detail(), each.remedy()))
        .toList();
  }

  /**
   * Checks a backup store. A failure is only a warning, because the service has other permissions
   * than this command.
   */
  private List<Finding> ofStore(String node, ConfigurationChoice choice, Map<String, String> more) {
    Map<String, String> flags = new HashMap<>(more);
    flags.put("--output", "json");
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    try {
      new StandaloneCommands(context)
          .runWithoutNode(new Call("snapshot check", List.of(), flags), choice, answer);
    } catch (E2dException e) {
      return List.of(
          new Finding(
              node, "store", Result.UNCHECKED, e.getMessage(), "check again when the node runs"));
    }
    String caveat = "; check again when the node runs";
    return ViewJson.read(answer.toString(StandardCharsets.UTF_8), DoctorView.class)
        .findings()
        .stream()
        .map(each ->
            each.result() == Result.FAILED
                ? new Finding(
                    node, each.check(), Result.WARNING, each.detail(), each.remedy() + caveat)
                : new Finding(node, each.check(), each.result(), each.detail(), each.remedy()))
        .toList();
  }

  /**
   * Returns the configuration, but refuses a companion, which runs alongside an externally managed
   * etcd. The checks would occupy etcd's ports, which that etcd needs for its next start.
   */
  private static Configuration ofOwnCluster(ConfigurationChecker.Checked checked)
      throws E2dException {
    if (checked.configuration().isCompanion()) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          "cli.doctor",
          "",
          CompanionView.REFUSAL + "; use e2d config validate");
    }
    return checked.configuration();
  }

  /**
   * Returns how long to listen on the node's ports for the other machines. The default is zero if
   * the machine has a member's data, because its service may restart the member at any moment, and
   * the ports must then be free.
   */
  private static Duration waitOf(Call call, NodeFiles files) {
    return call.flag("--wait")
        .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)))
        .orElse(Files.notExists(files.member()) ? WAIT : Duration.ZERO);
  }

  private static List<Finding> ofConfiguration(String node, Preflight.Report report)
      throws E2dException {
    // Throws on a TLS or plugin problem, because the other checks cannot run with unusable
    // certificates or plugins.
    List<Key<?>> needed =
        Keys.all().stream().filter(key -> key.fullName().matches("(tls|plugins)\\..*")).toList();
    report.tolerating(problem -> !problem.isAbout(needed), "").require();
    return Stream.concat(
            report.problems().stream().map(each -> ofConfiguration(node, Result.FAILED, each)),
            report.warnings().stream().map(each -> ofConfiguration(node, Result.WARNING, each)))
        .toList();
  }

  /** Converts a problem to a finding. The text after its first semicolon is the remedy. */
  private static Finding ofConfiguration(String node, Result result, ConfigurationProblem problem) {
    String[] parts = problem.toString().split("; ", 2);
    return new Finding(
        node, "configuration", result, parts[0], parts.length > 1 ? parts[1] : "change that key");
  }

  private static List<HostPort> peers(Call call, Configuration configuration) throws E2dException {
    int port = configuration.network().gossip().port();
    try {
      return call.flag("--peers")
          .map(list ->
              Stream.of(list.split(",", -1)).map(each -> HostPort.parse(each, port)).toList())
          .orElse(configuration.get(Keys.INITIAL_PEERS));
    } catch (IllegalArgumentException e) {
      throw CommandParser.usage("--peers must be HOST[:PORT],...: " + e.getMessage());
    }
  }
}
