package sh.crit.e2d.itests.appliance;

import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.pollinterval.PollInterval;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.api.files.ProcessRecord;
import sh.crit.e2d.launcher.internal.client.ClientTimeouts;
import sh.crit.e2d.launcher.internal.client.ControlClient;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.testkit.room.Booking;

/** One appliance on one loopback address, controlled by its commands like a user does. */
final class Node implements AutoCloseable {
  /** These machines are slow and shared; a condition that holds is noticed at once anyway. */
  static final Duration PATIENCE = Duration.ofMinutes(5);

  /** Asking costs a node more than waiting does, so a long wait asks less often. */
  private static final PollInterval POLL =
      (count, before) -> Duration.ofMillis(Math.min(100L * count, 800));

  /** The nodes of this JVM that were started, and not closed since. */
  private static final Set<Node> STARTED = ConcurrentHashMap.newKeySet();

  static {
    Awaitility.setDefaultPollInterval(POLL);
  }

  private final Path dir;
  private final String host;
  private final Ports ports;
  private Map<String, String> environment = Map.of();
  private Process foreground;
  private Path home = Distribution.home();

  /**
   * Creates it.
   *
   * @param dir of its own, for configuration, data and output
   * @param host its loopback address
   * @param ports the cluster's ports
   * @param settings further lines of its configuration
   */
  Node(Path dir, String host, Ports ports, String settings) {
    this.dir = dir;
    this.host = host;
    this.ports = ports;
    configure(settings);
  }

  /** Writes a new configuration. */
  void configure(String settings) {
    configureOnly(
        "dataDir: %s%nhost: %s%nclientAddr: %s:%d%npeerAddr: %s:%d%ngossipAddr: %s:%d%n%s%n"
            .formatted(
                dataDir(),
                host,
                host,
                ports.client(),
                host,
                ports.peer(),
                host,
                ports.gossip(),
                settings));
  }

  /** Writes a configuration to which nothing is added. */
  void configureOnly(String text) {
    try {
      Files.createDirectories(dir);
      Files.writeString(config(), text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Writes the configuration of a companion, which has no addresses of its own. */
  Node asCompanion(String settings) {
    configureOnly("dataDir: %s%nlisten: {web: off}%n%s%n".formatted(dataDir(), settings));
    return this;
  }

  /** Uses its own copy of the appliance from now on. */
  Node in(Path ownHome) {
    home = ownHome;
    return this;
  }

  private String program(String command) {
    return home.resolve("bin").resolve(command).toString();
  }

  Path plugins() {
    return home.resolve("plugins");
  }

  /** Returns the reported state of a plugin file, empty if it is not reported or nobody answers. */
  Optional<JsonObject> plugin(String file) {
    Commands.Result result = ask("plugins");
    if (!result.out().startsWith("[")) {
      return Optional.empty();
    }
    return JsonParser.parseString(result.out()).getAsJsonArray().asList().stream()
        .map(JsonElement::getAsJsonObject)
        .filter(p -> p.get("file").getAsString().equals(file))
        .findFirst();
  }

  JsonObject awaitPlugin(String file, String state, String version) {
    return awaitPlugin(file, state, version, any -> true);
  }

  JsonObject awaitPlugin(
      String file, String state, String version, Predicate<JsonObject> condition) {
    return await(host + " to have " + file + " " + state + " " + version)
        .atMost(PATIENCE)
        .until(
            () -> plugin(file),
            found ->
                found
                    .filter(p -> p.get("state").getAsString().equals(state))
                    .filter(p -> p.get("version").getAsString().equals(version))
                    .filter(condition)
                    .isPresent())
        .orElseThrow();
  }

  /** Waits until the plugin is no longer reported. */
  void awaitNoPlugin(String file) {
    await(host + " to be without " + file)
        .atMost(PATIENCE)
        .until(() -> ask("plugins").out().startsWith("[") && plugin(file).isEmpty());
  }

  String host() {
    return host;
  }

  Path config() {
    return dir.resolve("e2d.yaml");
  }

  Path dataDir() {
    return dir.resolve("data");
  }

  NodeFiles files() {
    return new NodeFiles(dataDir());
  }

  String clientUrl() {
    return clientUrl("http");
  }

  String clientUrl(String scheme) {
    return scheme + "://" + host + ":" + ports.client();
  }

  String peerUrl() {
    return "http://" + host + ":" + ports.peer();
  }

  /** Sets the environment of the appliance from its next start on. */
  void environment(Map<String, String> variables) {
    environment = Map.copyOf(variables);
  }

  /** Runs {@code bin/e2d run} in the foreground of a child process. */
  void run() {
    takeSeat();
    try {
      ProcessBuilder builder = new ProcessBuilder(program("e2d"), "run", "-c", config().toString());
      builder.environment().keySet().removeIf(k -> k.startsWith("E2D_") || k.startsWith("OS_"));
      // Most appliances of tests end before the second compiler pays.
      builder.environment().put("E2D_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
      builder.environment().putAll(environment);
      foreground =
          builder
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(dir.resolve("output.log").toFile()))
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void takeSeat() {
    long others = STARTED.stream().filter(node -> !node.equals(this) && node.runs()).count();
    Booking.current().require((int) others + 1);
    STARTED.add(this);
  }

  private boolean runs() {
    return (foreground != null && foreground.isAlive()) || appliance().isPresent();
  }

  /** Waits for the end of an appliance that gives up, and returns its exit code. */
  int awaitExit() {
    return await(host + " to end")
        .atMost(PATIENCE)
        .until(() -> foreground, process -> !process.isAlive())
        .exitValue();
  }

  Commands.Result bin(String command, String... arguments) {
    String verb = command.equals("e2d") && arguments.length > 0 ? arguments[0] : command;
    if (verb.equals("start") || verb.equals("run")) {
      takeSeat();
    }
    List<String> line = new ArrayList<>(List.of(program(command)));
    line.addAll(List.of(arguments));
    line.addAll(List.of("-c", config().toString()));
    return Commands.run(line);
  }

  /**
   * Runs {@code bin/start} of the only node of a cluster. That command stops waiting after some
   * seconds, but on a slower machine the node starts nevertheless.
   */
  Commands.Result start() {
    Commands.Result result = bin("start");
    if (result.exit() == 1) {
      try {
        awaitServing(1);
      } catch (ConditionTimeoutException e) {
        throw new AssertionError(result.out() + result.err(), e);
      }
    } else {
      result.orFail();
    }
    return result;
  }

  Commands.Result stop() {
    return bin("stop");
  }

  /**
   * Returns the output of {@code e2d COMMAND --output json} without a new process for each call,
   * because those used more processor time than the nodes.
   */
  Commands.Result ask(String... command) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    try {
      int exit =
          new ControlClient(files(), ClientTimeouts.ORDER, false, Call.Editor.NONE)
              .call(List.of(command), true, out, err);
      return new Commands.Result(
          exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    } catch (E2dException e) {
      return new Commands.Result(1, "", e.toString());
    }
  }

  /** Returns the status, empty while the appliance does not answer. */
  Optional<JsonObject> status() {
    String text = ask("status").out();
    return text.startsWith("{")
        ? Optional.of(JsonParser.parseString(text).getAsJsonObject())
        : Optional.empty();
  }

  JsonArray members() {
    return JsonParser.parseString(ask("members").orFail()).getAsJsonArray();
  }

  /** Waits until it reports this. */
  JsonObject awaitStatus(String what, Predicate<JsonObject> condition) {
    return await(host + " " + what)
        .atMost(PATIENCE)
        .until(this::status, s -> s.filter(condition).isPresent())
        .orElseThrow();
  }

  /** Waits until it is a voter of a cluster of this size, as far as this node can see. */
  JsonObject awaitServing(int members) {
    return awaitStatus(
        "to serve in a cluster of " + members,
        s ->
            s.get("state").getAsString().equals("running")
                && s.getAsJsonArray("members").size() == members);
  }

  /**
   * Waits for the backup that a node makes by itself before it stores changes. The next one comes
   * only after {@code snapshot.interval}, while an ordered backup does not move the schedule.
   */
  void awaitFirstBackup() {
    await(host + " to store changes")
        .atMost(PATIENCE)
        .until(() -> ask("snapshot", "status").out().contains("changes are stored up to revision"));
  }

  Commands.Result etcdctl(String... arguments) {
    List<String> line =
        new ArrayList<>(
            List.of(
                Distribution.etcd("etcdctl"),
                "--endpoints",
                clientUrl(),
                "--dial-timeout=20s",
                "--command-timeout=20s"));
    line.addAll(List.of(arguments));
    return Commands.run(line, Map.of(), "");
  }

  /** Simulates a power failure. */
  void powerOff() {
    kill9(appliance().orElseThrow());
    kill9(etcd().orElseThrow());
  }

  void put(String key, String value) {
    etcdctl("put", key, value).orFail();
  }

  String get(String key) {
    return etcdctl("get", key, "--print-value-only").orFail().trim();
  }

  Optional<ProcessHandle> appliance() {
    return process(files().appliancePid());
  }

  Optional<ProcessHandle> etcd() {
    return process(files().etcdPid());
  }

  private static Optional<ProcessHandle> process(Path record) {
    try {
      return ProcessRecord.read(record).flatMap(ProcessRecord::find);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void kill9(ProcessHandle process) {
    process.destroyForcibly();
    await("process " + process.pid() + " to be gone")
        .atMost(PATIENCE)
        .until(() -> !process.isAlive());
  }

  /** Returns its output, for the message of a failed assertion. */
  String output() {
    try {
      Path log = dir.resolve("output.log");
      return Files.exists(log) ? Files.readString(log) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Leaves no process behind, whatever happened. */
  @Override
  public void close() {
    STARTED.remove(this);
    appliance().ifPresent(Node::kill9);
    etcd().ifPresent(Node::kill9);
    if (foreground != null) {
      foreground.destroyForcibly();
    }
  }
}
