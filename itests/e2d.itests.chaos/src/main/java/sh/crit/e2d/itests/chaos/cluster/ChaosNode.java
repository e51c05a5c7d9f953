package sh.crit.e2d.itests.chaos.cluster;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.api.files.ProcessRecord;
import sh.crit.e2d.itests.chaos.Commands;
import sh.crit.e2d.itests.chaos.Trees;
import sh.crit.e2d.itests.chaos.Waits;
import sh.crit.e2d.itests.chaos.net.Host;

/** A host of its own with a packaged appliance, a plain etcd, or both. */
public final class ChaosNode implements AutoCloseable {
  /** After the header of the file, where the first records are. */
  private static final long WITHIN_THE_RECORDS = 400;

  private static final int SYSTEM_MEGABYTES = 16;

  private static final Pattern CONFIRMATION =
      Pattern.compile("to confirm: e2d (.*?--confirm \\w+)");

  private final Path home;
  private final Path dir;
  private final Host host;
  private final Equipment equipment;
  private final Disk disk;

  /** Holds the configuration. On the data disk, each fsync of etcd would commit its renames too. */
  private final Disk systemDisk;

  private final EtcdConnection endpoint;
  private final List<EtcdConnection> connections = new ArrayList<>();
  private final PlainEtcd plain = new PlainEtcd(this);
  private volatile List<String> wrapper = List.of();
  private volatile Process process;
  private volatile long startedNanos;
  private volatile String name;
  private volatile Duty duty = Duty.NODE;
  private boolean logins = true;
  private int replacements;

  /**
   * Creates its disk.
   *
   * @param home the unpacked appliance
   * @param dir for this node's configuration, output and disk
   */
  ChaosNode(Path home, Path dir, Host host, Equipment equipment) {
    this.home = home;
    this.dir = Trees.make(dir);
    this.host = host;
    this.name = machineId();
    this.equipment = equipment;
    this.disk = new Disk(dir.resolve("disk"), equipment.megabytes(), equipment.isLimitable());
    this.systemDisk = new Disk(dir.resolve("etc"), SYSTEM_MEGABYTES, equipment.isLimitable());
    this.endpoint = connect(equipment.root());
  }

  /**
   * Writes its configuration; a running appliance applies the settings that can change at run time.
   */
  public void configure(String settings) {
    Path next = config().resolveSibling("next.yaml");
    Trees.write(next, "dataDir: %s%n%s".formatted(disk.data(), settings));
    Trees.sync(next);
    try {
      Files.move(next, config(), StandardCopyOption.ATOMIC_MOVE);
      Trees.sync(systemDisk.root());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Says what it runs. Nothing may be running. */
  public void assign(Duty newDuty) {
    duty = newDuty;
  }

  public Duty duty() {
    return duty;
  }

  public boolean hasAppliance() {
    return duty != Duty.ETCD;
  }

  PlainEtcd plain() {
    return plain;
  }

  /** Returns the lines of a companion's configuration that name its etcd. */
  String companionSettings(boolean hasEnvironmentFile) {
    if (hasEnvironmentFile) {
      return duty == Duty.COMPANION ? "" : "companion.etcdDataDir: off\n";
    }
    return "companion.endpoints: [\"%s\"]%ncompanion.etcdDataDir: %s%n"
        .formatted(clientUrl(), duty == Duty.COMPANION ? disk.plainData() : "off");
  }

  /** Returns the link through which a companion reaches the store, as through a mount. */
  public Path storeLink() {
    return dir.resolve("store");
  }

  /** Makes that link lead to the store that all share, or to something that cannot be used. */
  public void linkStore(boolean works) {
    Commands.run(
        List.of(),
        "ln -sfn " + (works ? dir.resolveSibling("store") : config()) + " " + storeLink());
  }

  public Path config() {
    return systemDisk.root().resolve("e2d.yaml");
  }

  /** Returns its name in reports. */
  public String name() {
    return name;
  }

  /** Returns an ID that no other machine has had. */
  String machineId() {
    return "n" + host.number() + (replacements == 0 ? "" : "r" + replacements);
  }

  /** Becomes another machine, which has the data and the name only with the volume. */
  void renew(boolean withVolume) {
    replacements++;
    Trees.delete(config().resolveSibling("." + config().getFileName() + ".memory"));
    if (!withVolume) {
      wipe();
      name = machineId();
    }
  }

  public Host host() {
    return host;
  }

  public Disk disk() {
    return disk;
  }

  public MachineLimits limits() {
    return new MachineLimits(equipment.groups(), "n" + host.number());
  }

  /** Returns the connection of an operator. */
  public EtcdConnection endpoint() {
    return endpoint;
  }

  /** Opens a further connection, which follows the node's address and ends with the node. */
  public EtcdConnection connect(Access access) {
    EtcdConnection connection = new EtcdConnection(host.address(), 2379, access);
    connection.useLogin(logins);
    connections.add(connection);
    return connection;
  }

  /** Tells its connections whether its etcd has users now. */
  public void useLogins(boolean wanted) {
    logins = wanted;
    connections.forEach(connection -> connection.useLogin(wanted));
  }

  /** Uses the present address of its host. */
  void follow() {
    connections.forEach(connection -> connection.moveTo(host.address()));
  }

  /** Returns the URL that identifies its member. */
  public String peerUrl() {
    return url(2380);
  }

  String clientUrl() {
    return url(2379);
  }

  private String url(int port) {
    return (equipment.root().tls().isPresent() ? "https://" : "http://")
        + host.inUrl()
        + ":"
        + port;
  }

  public NodeFiles files() {
    return new NodeFiles(disk.data());
  }

  /** Puts a command before all later ones of this node, which gives them mounts or variables. */
  public void within(List<String> command) {
    wrapper = List.copyOf(command);
  }

  /** Gets a copy of the disk of a node that does not run. */
  public void copyDisk(ChaosNode original) {
    Commands.run(List.of(), "cp -a " + original.disk.data() + " " + disk.data());
    disk.sync();
  }

  /** Whether it has saved a state, which it does at its first start. */
  public boolean hasState() {
    return Files.exists(files().state());
  }

  /** Whether it has recorded its machine, which it does when its member is healthy. */
  public boolean hasServed() {
    return Files.exists(files().machine());
  }

  /** Starts what is not running. */
  public void run() {
    if (duty != Duty.NODE) {
      plain.start();
    }
    if (isOn() || !hasAppliance()) {
      return;
    }
    try {
      ProcessBuilder builder =
          new ProcessBuilder(limits().confine(command(List.of("run")))).redirectErrorStream(true);
      builder.environment().keySet().removeIf(k -> k.startsWith("E2D_"));
      builder.redirectOutput(ProcessBuilder.Redirect.appendTo(output().toFile()));
      startedNanos = System.nanoTime();
      process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether its appliance has been started, and has not ended. */
  public boolean isOn() {
    return process != null && process.isAlive();
  }

  /** Returns the time since its appliance was last started. */
  public Duration sinceStart() {
    return Waits.since(startedNanos);
  }

  /** Whether the appliance has ended, and its last lines contain this text. */
  public boolean hasExitedWith(String text) {
    return !process.isAlive()
        && Commands.attempt(List.of("tail", "-n", "5", output().toString()))
            .output()
            .contains(text);
  }

  /** Returns its output. */
  public Path output() {
    return dir.resolve("output.log");
  }

  /** Stops the appliance with {@code bin/stop}, and etcd. */
  public void stop() {
    if (hasAppliance()) {
      Commands.run(host.prefix(), home.resolve("bin/stop") + " -c " + config());
    }
    plain.stop();
    Waits.until("the end of the appliance of " + name(), () -> !isOn());
  }

  /**
   * Runs a command, and confirms its plan at once if it shows one.
   *
   * @return whether it was carried out, rather than refused
   */
  public boolean order(String... words) {
    Commands.Result result = e2d(words);
    Matcher plan = CONFIRMATION.matcher(result.output());
    if (result.exit() != 0 || !plan.find()) {
      return result.exit() == 0;
    }
    return e2d(plan.group(1).split(" ", -1)).exit() == 0;
  }

  /** Runs a command to its end, and keeps its answer beside the node's output. */
  public Commands.Result e2d(String... words) {
    Commands.Result result = Commands.attempt(command(List.of(words)));
    String entry = "%s e2d %s%n%s%n".formatted(Instant.now(), List.of(words), result.output());
    try {
      Files.writeString(dir.resolve("commands.log"), entry, CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return result;
  }

  /** Starts a command that a power failure of this machine kills. */
  public Process startCommand(String... words) {
    return Commands.start(limits().confine(command(List.of(words))));
  }

  private List<String> command(List<String> words) {
    List<String> line = new ArrayList<>(host.prefix());
    line.addAll(equipment.environment());
    line.addAll(wrapper);
    line.add(home.resolve("bin/e2d").toString());
    // The shell takes all words after its flags as its line.
    int flags = words.get(0).equals("shell") ? 1 : words.size();
    line.addAll(words.subList(0, flags));
    line.addAll(List.of("-c", config().toString()));
    line.addAll(words.subList(flags, words.size()));
    return line;
  }

  /** Returns its etcd, if one runs. */
  public Optional<ProcessHandle> etcd() {
    return duty == Duty.NODE ? recorded(files().etcdPid()) : plain.process();
  }

  /** Returns its JVM, if one runs. */
  public Optional<ProcessHandle> jvm() {
    return recorded(files().appliancePid());
  }

  private static Optional<ProcessHandle> recorded(Path record) {
    try {
      return ProcessRecord.read(record).flatMap(ProcessRecord::find);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Kills etcd with SIGKILL; the appliance notices that. */
  public void killEtcd() {
    etcd().ifPresent(ChaosNode::kill9);
  }

  /** Kills the appliance with SIGKILL; etcd continues. */
  public void killJvm() {
    jvm().ifPresent(ChaosNode::kill9);
    if (process != null) {
      kill9(process.toHandle());
    }
  }

  /** Kills all its processes, and drops what they have not synced. */
  public void powerOff() {
    powerOff(List.of(this));
  }

  /** Cuts the power of several machines at the same time. */
  public static void powerOff(List<ChaosNode> nodes) {
    powerOff(nodes, List.of());
  }

  /** The processes die first, because none can react to an I/O error in a real power failure. */
  static void powerOff(List<ChaosNode> nodes, List<Disk> otherDisks) {
    nodes.forEach(node -> node.limits().killAll());
    List<Disk> disks = new ArrayList<>(otherDisks);
    for (ChaosNode node : nodes) {
      node.killAll();
      disks.addAll(List.of(node.disk, node.systemDisk));
    }
    Disk.cutPower(disks);
  }

  private void killAll() {
    killJvm();
    killEtcd();
    Waits.until("the end of all processes of " + name, () -> !limits().killAll());
  }

  private static void kill9(ProcessHandle handle) {
    handle.destroyForcibly();
    Waits.until("process " + handle.pid() + " to be gone", () -> !handle.isAlive());
  }

  /** Sends a signal, such as STOP, to a process of a node, unless that has ended. */
  public static void signal(ProcessHandle handle, String signal) {
    if (handle.isAlive()) {
      Commands.attempt(List.of("kill", "-" + signal, Long.toString(handle.pid())));
    }
  }

  /** Deletes all data of the appliance. Nothing may be running. */
  public void wipe() {
    Trees.delete(disk.data());
    disk.sync();
  }

  /** Inverts a byte of the log. Nothing may be running. */
  public void corrupt() {
    try (Stream<Path> files = Files.list(files().member().resolve("wal"))) {
      Path first =
          files.filter(f -> f.toString().endsWith(".wal")).sorted().findFirst().orElseThrow();
      try (RandomAccessFile file = new RandomAccessFile(first.toFile(), "rw")) {
        file.seek(WITHIN_THE_RECORDS);
        int before = file.read();
        file.seek(WITHIN_THE_RECORDS);
        file.write(~before);
        file.getFD().sync();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes the data that it has moved aside, as an operator does after an incident. */
  public void deleteAside() {
    Trees.delete(files().aside());
  }

  @Override
  public void close() {
    killAll();
    Commands.attempt(
        List.of("cp", "-r", files().logs().toString(), config().toString(), dir.toString()));
    disk.remove();
    systemDisk.remove();
    connections.forEach(EtcdConnection::close);
  }
}
