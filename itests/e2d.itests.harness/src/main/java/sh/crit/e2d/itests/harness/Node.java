package sh.crit.e2d.itests.harness;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionTimeoutException;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.files.ProcessRecord;
import sh.crit.e2d.launcher.internal.client.ClientTimeouts;
import sh.crit.e2d.launcher.internal.client.ControlClient;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.testkit.slots.Booking;

/** One packaged e2d on a machine, controlled by its commands as a user does. */
public class Node implements AutoCloseable {
  private static final Pattern CONFIRMATION =
      Pattern.compile("to confirm: e2d (.*?--confirm \\w+)");

  /** The nodes on loopback that this JVM has started, and not closed since. */
  private static final Set<Node> STARTED = ConcurrentHashMap.newKeySet();

  private final Path dir;
  private final Path config;
  private final Path dataDir;
  private final NodeMachine machine;
  private volatile Path home;
  private volatile List<String> wrapper = List.of();
  private volatile Map<String, String> environment = Map.of();
  private volatile Process process;
  private volatile long startedNanos;

  /**
   * Creates a node without a configuration.
   *
   * @param home the unpacked appliance
   * @param dir for its output
   */
  public Node(Path home, Path dir, Path config, Path dataDir, NodeMachine machine) {
    this.home = home;
    this.dir = Trees.make(dir);
    this.config = config;
    this.dataDir = dataDir;
    this.machine = machine;
  }

  /** Creates a node of the appliance under test, with all its files in one directory. */
  public static Node of(Path dir, NodeMachine machine, String settings) {
    Node node =
        new Node(Distribution.home(), dir, dir.resolve("e2d.yaml"), dir.resolve("data"), machine);
    node.configure(settings);
    return node;
  }

  /** Writes a configuration with its data directory, its addresses, and these lines. */
  public void configure(String settings) {
    configureOnly("dataDir: %s%n%s%s%n".formatted(dataDir, machine.settings(), settings));
  }

  /** Replaces the configuration atomically with a text to which nothing is added. */
  public void configureOnly(String text) {
    Trees.replace(config, text);
  }

  /** Writes the configuration of a companion, which has no addresses of its own. */
  public void asCompanion(String settings) {
    configureOnly("dataDir: %s%nlisten: {web: off}%n%s%n".formatted(dataDir, settings));
  }

  /** Uses another unpacked appliance from now on. */
  public Node in(Path otherHome) {
    home = otherHome;
    return this;
  }

  /** Sets the variables that {@link #run} passes from now on. */
  public void environment(Map<String, String> variables) {
    environment = Map.copyOf(variables);
  }

  /** Puts a command before all later ones of this node, which gives them mounts or variables. */
  public void within(List<String> command) {
    wrapper = List.copyOf(command);
  }

  public Path home() {
    return home;
  }

  public Path config() {
    return config;
  }

  public Path dataDir() {
    return dataDir;
  }

  public NodeFiles files() {
    return new NodeFiles(dataDir);
  }

  /** Returns the file with the output of {@link #run}. */
  public Path output() {
    return dir.resolve("output.log");
  }

  /** Returns the text of that file. */
  public String log() {
    return Files.exists(output()) ? Trees.read(output()) : "";
  }

  public String address() {
    return machine.address();
  }

  public String clientUrl() {
    return clientUrl(scheme());
  }

  public String clientUrl(String scheme) {
    return scheme + "://" + machine.inUrl() + ":" + machine.ports().client();
  }

  /** Returns the URL that identifies its member. */
  public String peerUrl() {
    return scheme() + "://" + machine.inUrl() + ":" + machine.ports().peer();
  }

  /** Returns the scheme of its URLs. */
  protected String scheme() {
    return "http";
  }

  /** Returns the command line that runs a command within the limits of its machine. */
  protected List<String> confine(List<String> line) {
    return line;
  }

  /** Starts {@code e2d run} as a child process. */
  public void run() {
    takeMembership();
    Map<String, String> variables = new HashMap<>();
    if (machine instanceof Loopback) {
      // Most nodes of tests end before the second compiler pays.
      variables.put("E2D_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
    }
    variables.putAll(environment);
    startedNanos = System.nanoTime();
    process = Commands.start(confine(command("e2d", "run")), variables, output());
  }

  /** A test class books a seat for each node that it runs on loopback. */
  private void takeMembership() {
    if (machine instanceof Loopback) {
      long others = STARTED.stream().filter(node -> !node.equals(this) && node.runs()).count();
      Booking.current().require((int) others + 1);
      STARTED.add(this);
    }
  }

  private boolean runs() {
    return isOn() || jvm().isPresent();
  }

  /** Whether the process of {@link #run} is alive. */
  public boolean isOn() {
    return process != null && process.isAlive();
  }

  /** Returns the time since the last {@link #run}. */
  public Duration sinceStart() {
    return Waits.since(startedNanos);
  }

  /** Waits for the end of the process of {@link #run}, and returns its exit code. */
  public int awaitExit() {
    Waits.until("the end of " + this, () -> !isOn());
    return process.exitValue();
  }

  /**
   * Runs {@code bin/start} of the only node of a cluster. That command stops waiting after some
   * seconds, but on a slower machine the node starts nevertheless.
   */
  public Commands.Result start() {
    Commands.Result result = bin("start");
    if (result.exit() == 1) {
      try {
        awaitServing(1);
      } catch (ConditionTimeoutException e) {
        throw new IllegalStateException(result.output(), e);
      }
    } else {
      result.orFail();
    }
    return result;
  }

  /** Runs {@code bin/stop}. */
  public Commands.Result stop() {
    return bin("stop");
  }

  /** Runs a command of e2d to its end. */
  public Commands.Result e2d(String... words) {
    return bin("e2d", words);
  }

  /** Runs a script of {@code bin/} to its end, and keeps its answer beside the node's output. */
  public Commands.Result bin(String script, String... words) {
    String verb = script.equals("e2d") && words.length > 0 ? words[0] : script;
    if (verb.equals("start") || verb.equals("run")) {
      takeMembership();
    }
    Commands.Result result = Commands.attempt(command(script, words));
    String entry =
        "%s %s %s%n%s%n".formatted(Instant.now(), script, List.of(words), result.output());
    try {
      Files.writeString(dir.resolve("commands.log"), entry, CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return result;
  }

  /** Runs a command, and the confirmation that it prints if it shows a plan. */
  public Commands.Result confirm(String... words) {
    Commands.Result result = e2d(words);
    Matcher plan = CONFIRMATION.matcher(result.output());
    return result.exit() == 0 && plan.find() ? e2d(plan.group(1).split(" ", -1)) : result;
  }

  /** Starts a command that a power failure of its machine kills. */
  public Process startCommand(String... words) {
    return Commands.start(confine(command("e2d", words)));
  }

  private List<String> command(String script, String... arguments) {
    List<String> words = List.of(arguments);
    List<String> line = new ArrayList<>(machine.prefix());
    line.addAll(wrapper);
    line.add(home.resolve("bin").resolve(script).toString());
    // The shell takes all words after its flags as its line.
    int flags = words.indexOf("shell") == 0 ? 1 : words.size();
    line.addAll(words.subList(0, flags));
    line.addAll(List.of("-c", config.toString()));
    line.addAll(words.subList(flags, words.size()));
    return line;
  }

  /**
   * Returns the output of {@code e2d COMMAND --output json} without a new process for each call,
   * because those use more CPU time than the nodes.
   */
  public Commands.Result ask(String... words) {
    return ask(ClientTimeouts.OPERATION, words);
  }

  private Commands.Result ask(ClientTimeouts timeouts, String... words) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    try {
      int exit =
          new ControlClient(files(), timeouts, false, Call.Editor.NONE)
              .call(List.of(words), true, out, err);
      return new Commands.Result(
          exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    } catch (E2dException e) {
      return new Commands.Result(1, "", e.toString());
    }
  }

  /** Repeats {@link #ask} until the command succeeds. */
  public Commands.Result awaitSuccess(String... words) {
    return Waits.await(this + " to accept " + List.of(words))
        .until(() -> ask(words), answer -> answer.exit() == 0);
  }

  /** Returns the status, which is empty while e2d does not answer. */
  public Optional<JsonObject> status() {
    return parsed(ask("status"));
  }

  /** Returns the status, which is empty unless e2d answers within this time. */
  public Optional<JsonObject> status(Duration patience) {
    return parsed(ask(new ClientTimeouts(patience, patience), "status"));
  }

  private static Optional<JsonObject> parsed(Commands.Result result) {
    return Optional.of(result.out())
        .filter(text -> text.startsWith("{"))
        .map(text -> JsonParser.parseString(text).getAsJsonObject())
        .filter(answer -> !answer.has("error"));
  }

  /** Returns a text field of the status, such as {@code clusterId}. */
  public String reports(String field) {
    return status().orElseThrow().get(field).getAsString();
  }

  public JsonArray members() {
    return JsonParser.parseString(ask("members").orFail()).getAsJsonArray();
  }

  /** Waits for a status that meets a condition. */
  public JsonObject awaitStatus(String what, Predicate<JsonObject> condition) {
    return Waits.await(this + " " + what)
        .until(this::status, s -> s.filter(condition).isPresent())
        .orElseThrow();
  }

  /** Waits until it is a voter of a cluster of this size, as far as this node can see. */
  public JsonObject awaitServing(int members) {
    return awaitStatus(
        "to serve in a cluster of " + members,
        s ->
            s.get("state").getAsString().equals("running")
                && s.getAsJsonArray("members").size() == members);
  }

  /**
   * Waits for the automatic backup that a node makes before it stores changes. The next one comes
   * only after {@code snapshot.interval}, while a manual backup does not move the schedule.
   */
  public void awaitFirstBackup() {
    Waits.await(this + " to store changes")
        .until(() -> ask("snapshot", "status").out().contains("changes are stored up to revision"));
  }

  /** Opens a connection to its client port. */
  public EtcdConnection connect(Access access) {
    return new EtcdConnection(address(), machine.ports().client(), access);
  }

  /** Runs the appliance's etcdctl against its client port. */
  public Commands.Result etcdctl(String... arguments) {
    return etcdctl(clientUrl(), List.of(arguments));
  }

  Commands.Result etcdctl(String url, List<String> arguments) {
    List<String> line = new ArrayList<>(List.of(home.resolve("etcd/etcdctl").toString()));
    line.addAll(List.of("--endpoints", url, "--dial-timeout=20s", "--command-timeout=20s"));
    line.addAll(arguments);
    return Commands.attempt(line);
  }

  public void put(String key, String value) {
    etcdctl("put", key, value).orFail();
  }

  public String get(String key) {
    return etcdctl("get", key, "--print-value-only").orFail().trim();
  }

  /** Returns its JVM, if one runs. */
  public Optional<ProcessHandle> jvm() {
    return recorded(files().e2dPid());
  }

  /** Returns its etcd, if one runs. */
  public Optional<ProcessHandle> etcd() {
    return recorded(files().etcdPid());
  }

  private static Optional<ProcessHandle> recorded(Path record) {
    try {
      return ProcessRecord.read(record).flatMap(ProcessRecord::find);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Kills e2d with SIGKILL; etcd continues. */
  public void killJvm() {
    jvm().ifPresent(Commands::kill);
    if (process != null) {
      Commands.kill(process.toHandle());
    }
  }

  /** Kills etcd with SIGKILL; e2d notices that. */
  public void killEtcd() {
    etcd().ifPresent(Commands::kill);
  }

  /** Kills e2d and etcd. */
  public void powerOff() {
    killJvm();
    killEtcd();
  }

  /** Deletes its data directory. Nothing may be running. */
  public void wipe() {
    Trees.delete(dataDir);
  }

  @Override
  public String toString() {
    return address();
  }

  /** Leaves no process behind, whatever happened. */
  @Override
  public void close() {
    STARTED.remove(this);
    killJvm();
    killEtcd();
  }
}
