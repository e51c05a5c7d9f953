package sh.crit.e2d.itests.chaos.cluster;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.net.Host;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.EtcdConnection;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Trees;
import sh.crit.e2d.itests.harness.Waits;

/** A host of its own with a packaged appliance, a plain etcd, or both. */
public final class ChaosNode extends Node {
  /** After the header of the file, where the first records are. */
  private static final long WITHIN_THE_RECORDS = 400;

  private static final int SYSTEM_MEGABYTES = 16;

  private final Path dir;
  private final Host host;
  private final Equipment equipment;
  private final Disk disk;

  /** Holds the configuration. On the data disk, each fsync of etcd would commit its renames too. */
  private final Disk systemDisk;

  private final EtcdConnection endpoint;
  private final List<EtcdConnection> connections = new ArrayList<>();
  private final PlainEtcd plain = new PlainEtcd(this);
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
    super(home, dir, dir.resolve("etc/e2d.yaml"), dir.resolve("disk/data"), host);
    this.dir = dir;
    this.host = host;
    this.name = machineId();
    this.equipment = equipment;
    this.disk = new Disk(dir.resolve("disk"), equipment.megabytes(), equipment.isLimitable());
    this.systemDisk = new Disk(dir.resolve("etc"), SYSTEM_MEGABYTES, equipment.isLimitable());
    this.endpoint = connect(equipment.root());
    within(List.of());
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

  /** Returns the link through which a companion reaches a store, as through a mount. */
  public Path storeLink(ChaosStore store) {
    return dir.resolve(store.folder());
  }

  /** Makes that link lead to the store that all share, or to something that cannot be used. */
  public void linkStore(ChaosStore store, boolean works) {
    Commands.run(
        List.of(),
        "ln -sfn "
            + (works ? dir.resolveSibling(store.folder()) : config())
            + " "
            + storeLink(store));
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
  @Override
  public EtcdConnection connect(Access access) {
    EtcdConnection connection = super.connect(access);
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

  @Override
  protected String scheme() {
    return equipment.root().tls().isPresent() ? "https" : "http";
  }

  @Override
  protected List<String> confine(List<String> line) {
    return limits().confine(line);
  }

  @Override
  public void within(List<String> command) {
    super.within(Stream.concat(equipment.environment().stream(), command.stream()).toList());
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
  @Override
  public void run() {
    if (duty != Duty.NODE) {
      plain.start();
    }
    if (hasAppliance() && !isOn()) {
      super.run();
    }
  }

  /** Whether the appliance has ended, and its last lines contain this text. */
  public boolean hasExitedWith(String text) {
    return !isOn()
        && Commands.attempt(List.of("tail", "-n", "5", output().toString()))
            .output()
            .contains(text);
  }

  /** Stops the appliance with {@code bin/stop}, and etcd. */
  @Override
  public Commands.Result stop() {
    Commands.Result result = hasAppliance() ? super.stop() : new Commands.Result(0, "", "");
    result.orFail();
    plain.stop();
    Waits.until("the end of the appliance of " + name(), () -> !isOn());
    return result;
  }

  /**
   * Runs a command, and confirms its plan at once if it shows one.
   *
   * @return whether it was carried out, rather than refused
   */
  public boolean order(String... words) {
    return confirm(words).exit() == 0;
  }

  /** Returns its etcd, if one runs. */
  @Override
  public Optional<ProcessHandle> etcd() {
    return duty == Duty.NODE ? super.etcd() : plain.process();
  }

  /** Kills all its processes, and drops what they have not synced. */
  @Override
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

  /** Deletes all data of the appliance. Nothing may be running. */
  @Override
  public void wipe() {
    super.wipe();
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
  public String toString() {
    return name;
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
