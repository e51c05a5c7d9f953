package sh.crit.e2d.testkit.sim.etcd;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;

/** A machine with a disk and at most one etcd process, which outlives the appliance. */
public final class EtcdHost {
  private final EtcdNet net;
  private final int node;
  private String address;
  private String peerUrl;
  private String clientUrl;
  private final EtcdDisk disk = new EtcdDisk();
  private final List<Consumer<EtcdExit>> exitListeners = new ArrayList<>();
  private final Set<Affliction> afflictions = EnumSet.noneOf(Affliction.class);
  private EtcdServer server;

  EtcdHost(EtcdNet net, int node, String address) {
    this.net = net;
    this.node = node;
    moveTo(address);
  }

  public String address() {
    return address;
  }

  /** Gives the machine another IP address. Nothing may run on it. */
  public void moveTo(String newAddress) {
    address = newAddress;
    peerUrl = "http://" + address + ":2380";
    clientUrl = "http://" + address + ":2379";
  }

  public int node() {
    return node;
  }

  public String peerUrl() {
    return peerUrl;
  }

  public String clientUrl() {
    return clientUrl;
  }

  public EtcdDisk disk() {
    return disk;
  }

  public boolean suffers(Affliction affliction) {
    return afflictions.contains(affliction);
  }

  /** Begins or ends an affliction. */
  public void suffer(Affliction affliction, boolean suffers) {
    if (suffers ? afflictions.add(affliction) : afflictions.remove(affliction)) {
      net.world.note("n%d %s %s", node + 1, suffers ? "suffers from" : "is cured of", affliction);
    }
  }

  /** Returns the process, even while it is still starting. */
  public Optional<EtcdServer> server() {
    return Optional.ofNullable(server);
  }

  /** Returns the process after its start. */
  Optional<EtcdServer> booted() {
    return server().filter(EtcdServer::booted);
  }

  public void start(EtcdLaunch launch) {
    server = new EtcdServer(net, this, launch);
    server.start();
  }

  /** Creates data from a backup, as one of these initial members. */
  public void restore(
      List<Ballot.InitialMember> initialMembers, String token, String name, long version) {
    List<ListedMember> listedMembers = EtcdStartup.listedMembers(initialMembers, token);
    long own =
        listedMembers.stream()
            .filter(s -> s.peerUrl().equals(peerUrl()))
            .findFirst()
            .orElseThrow()
            .id();
    MemberData data =
        new MemberData(
            EtcdStartup.clusterId(listedMembers), own, name, RaftMembership.of(listedMembers));
    data.fillFromBackup();
    data.version(version);
    disk.write(data);
    net.listener.created(node, data);
  }

  /** Ends the process; does nothing if none runs. */
  public void kill(EtcdExit.Reason reason) {
    if (server != null) {
      server.exit(reason, "");
    }
  }

  /** Registers a listener for each exit and its reason. */
  public void onExit(Consumer<EtcdExit> listener) {
    exitListeners.add(listener);
  }

  /** Removes the listeners, because the appliance has ended. */
  public void forgetListeners() {
    exitListeners.clear();
  }

  void exited(EtcdExit exit) {
    server = null;
    net.world.note("n%d etcd ended: %s %s", node + 1, exit.reason(), exit.detail());
    List.copyOf(exitListeners).forEach(l -> l.accept(exit));
  }
}
