package sh.crit.e2d.itests.chaos.cluster;

import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.net.Host;
import sh.crit.e2d.itests.chaos.net.Network;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Waits;

/** Appliances that know each other's addresses, and their state as seen from outside. */
public final class ChaosCluster implements AutoCloseable {
  private static final Duration LOOK = Duration.ofSeconds(1);

  /** In a value, it stands for the name of each node. */
  public static final String OWN_NAME = "<own name>";

  private final Network network;
  private final Supplier<ChaosNode> machines;
  private final Fleet fleet = new Fleet(this);
  private final List<ChaosNode> all = new ArrayList<>();
  private final Map<String, String> settings = new TreeMap<>();

  /**
   * How many of the nodes discovery names; nodes wait for each named one, because it may have data.
   */
  private int known;

  private int size;
  private Optional<MinioServer> minio = Optional.empty();
  private Optional<Disk> storeDisk = Optional.empty();

  /**
   * Creates plain machines; nothing runs yet.
   *
   * @param home the unpacked appliance
   * @param dir for the nodes' files
   * @param nodes their number; not all need to run
   * @param size the number of members
   * @param memberTimeout healthCheckTimeout
   */
  public ChaosCluster(
      Network network, Path home, Path dir, int nodes, int size, Duration memberTimeout) {
    this(network, home, dir, nodes, size, memberTimeout, Equipment.PLAIN);
  }

  /** Creates machines with this equipment. */
  public ChaosCluster(
      Network network,
      Path home,
      Path dir,
      int nodes,
      int size,
      Duration memberTimeout,
      Equipment equipment) {
    this.network = network;
    this.machines =
        () -> {
          Host host = network.join();
          return new ChaosNode(home, dir.resolve("n" + host.number()), host, equipment);
        };
    Stream.generate(machines).limit(nodes).forEach(all::add);
    settings.put("cluster.healthCheckInterval", "5s");
    settings.put("cluster.healthCheckTimeout", memberTimeout.toSeconds() + "s");
    resize(size);
  }

  /** Sets a key, such as {@code cluster.healing}, in the configuration of all nodes. */
  public final void set(String key, Object value) {
    settings.put(key, value.toString());
    publish();
  }

  /**
   * Sets a key with {@code e2d config set} on these nodes, and then in the files of all.
   *
   * @return the answers of the commands that have failed
   */
  public List<String> setByCommand(List<ChaosNode> nodes, String key, String value) {
    List<String> failures =
        nodes.stream()
            .map(node -> node.e2d("config", "set", key, value))
            .filter(result -> result.exit() != 0)
            .map(Commands.Result::output)
            .toList();
    set(key, value);
    return failures;
  }

  /** Lets all nodes log in to etcd. */
  public void setLogin(Access access) {
    settings.put("etcd.user", access.user());
    set("etcd.password", access.password());
  }

  /** Removes a key from the configuration of all nodes. */
  public void unset(String key) {
    settings.remove(key);
    publish();
  }

  /** Returns the value of a key that was set. */
  public String get(String key) {
    return settings.get(key);
  }

  /** Returns the backup stores that are configured. */
  public List<ChaosStore> stores() {
    return Stream.of(ChaosStore.values())
        .filter(store -> settings.containsKey(store.key()))
        .toList();
  }

  /** Returns the words with which a node runs a command on only this store. */
  public String[] onStore(ChaosNode node, ChaosStore store, String... command) {
    List<String> words = new ArrayList<>(List.of(command));
    if (stores().size() > 1) {
      words.addAll(List.of("--url", get(store.key()).replace(OWN_NAME, node.name())));
    }
    return words.toArray(String[]::new);
  }

  /** Writes what the nodes read: their configuration, and the answers of their platform. */
  void publish() {
    fleet.publish();
    all.forEach(node -> configure(node, settings, fleet.settings(node)));
  }

  /** Writes the configurations without these keys, until the next change of a key. */
  public void omit(List<String> keys) {
    Map<String, String> rest = new LinkedHashMap<>(settings);
    rest.keySet().removeAll(keys);
    all.forEach(node -> configure(node, rest, fleet.settings(node)));
  }

  private static void configure(ChaosNode node, Map<String, String> keys, String discovery) {
    StringBuilder text = new StringBuilder();
    keys.forEach((k, v) -> text.append(k).append(": ").append(v).append('\n'));
    node.configure(
        text.toString().replace(OWN_NAME, node.name())
            + (node.duty() == Duty.NODE
                ? discovery
                : node.companionSettings(keys.containsKey("companion.of"))));
  }

  /**
   * Makes a machine that neither the nodes nor the clients know. The caller has to close it.
   *
   * @param changes how its configuration differs from that of the others
   */
  public ChaosNode outsider(Duty duty, Map<String, String> changes) {
    return outsider(duty, changes, node -> initialPeers(List.of(node)));
  }

  ChaosNode outsider(
      Duty duty, Map<String, String> changes, Function<ChaosNode, String> discovery) {
    ChaosNode node = machines.get();
    node.assign(duty);
    Map<String, String> keys = new TreeMap<>(settings);
    keys.putAll(changes);
    configure(node, keys, discovery.apply(node));
    return node;
  }

  /**
   * Makes empty machines that have the names of these nodes, and discover only each other. The
   * caller has to close them.
   *
   * @param changes how their configuration differs from that of the originals
   */
  public List<ChaosNode> lookalikes(List<ChaosNode> originals, Map<String, String> changes) {
    List<ChaosNode> nodes = Stream.generate(machines).limit(originals.size()).toList();
    Map<String, String> keys = new TreeMap<>(settings);
    keys.putAll(changes);
    for (int i = 0; i < nodes.size(); i++) {
      keys.put("name", originals.get(i).name());
      configure(nodes.get(i), keys, initialPeers(nodes));
    }
    return nodes;
  }

  static String initialPeers(List<ChaosNode> nodes) {
    return "discovery.initialPeers: %s%n"
        .formatted(nodes.stream().map(node -> "\"" + node.host().inUrl() + ":7980\"").toList());
  }

  /** Returns the known nodes that have an appliance. */
  public List<ChaosNode> appliances() {
    return known().stream().filter(ChaosNode::hasAppliance).toList();
  }

  /** Gives the members the names that their nodes have in reports. */
  public void nameNodes() {
    set("name", OWN_NAME);
  }

  /** Lets discovery name at least so many of the first nodes. */
  public final void discover(int count) {
    known = Math.max(known, count);
    publish();
  }

  /** Starts a MinIO, which keeps its files in this directory, and makes a bucket the store. */
  public void useMinio(Path program, Path dir) {
    minio = Optional.of(new MinioServer(program, dir, network.here()));
    minio().settings().forEach(key -> settings.put("snapshot.s3." + key.getKey(), key.getValue()));
    set("snapshot.file", minio().newBucket());
  }

  /** Mounts a disk for a directory store. */
  public void mountStore(Path dir, int megabytes) {
    storeDisk = Optional.of(new Disk(dir, megabytes, true));
  }

  public Disk storeDisk() {
    return storeDisk.orElseThrow();
  }

  /** Cuts the power of all known nodes and of a directory store at the same time. */
  public void powerOff() {
    powerOffWithStore(known());
  }

  /** Cuts the power of these nodes and of a directory store, which no other node may be using. */
  public void powerOffWithStore(List<ChaosNode> nodes) {
    ChaosNode.powerOff(nodes, storeDisk.stream().toList());
  }

  public MinioServer minio() {
    return minio.orElseThrow();
  }

  public Fleet fleet() {
    return fleet;
  }

  public Network network() {
    return network;
  }

  /** Returns the nodes in the order of their addresses. */
  public List<ChaosNode> nodes() {
    return all;
  }

  /** Returns the first nodes. */
  public final List<ChaosNode> first(int count) {
    return all.subList(0, count);
  }

  /** Returns the nodes that discovery names, which are the members and the spares. */
  public List<ChaosNode> known() {
    return first(known);
  }

  public int size() {
    return size;
  }

  /** Sets the cluster size in the configuration of all nodes. */
  public final void resize(int newSize) {
    size = newSize;
    settings.put("cluster.size", Integer.toString(size));
    discover(size);
  }

  /** Gives nodes other addresses at the same time, and tells all nodes the addresses of all. */
  public void readdress(Map<ChaosNode, String> addresses) {
    Map<Host, String> byHost = new HashMap<>();
    addresses.forEach((node, address) -> byHost.put(node.host(), address));
    network.readdress(byHost);
    addresses.keySet().forEach(ChaosNode::follow);
    publish();
  }

  /** Returns the one of these nodes whose etcd reports that it is the leader. */
  public static Optional<ChaosNode> leader(List<ChaosNode> nodes) {
    return nodes.stream().filter(a -> status(a).filter(ChaosCluster::leads).isPresent()).findAny();
  }

  private static boolean leads(StatusResponse status) {
    return status.getLeader() != 0 && status.getLeader() == status.getHeader().getMemberId();
  }

  private static Optional<StatusResponse> status(ChaosNode node) {
    if (node.etcd().isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(node.endpoint().status(LOOK));
    } catch (StatusRuntimeException e) {
      return Optional.empty();
    }
  }

  /**
   * Waits until exactly these nodes are the voters of one cluster and all of them serve.
   *
   * @return how long it took
   */
  public Duration awaitWhole(List<ChaosNode> nodes) {
    return Waits.until(
        nodes.size() + " voters that serve; it is so: " + describe(nodes), () -> isWhole(nodes));
  }

  private static String describe(List<ChaosNode> nodes) {
    return nodes.stream()
        .map(a -> a.name() + (a.etcd().isPresent() ? " with" : " without") + " etcd")
        .collect(Collectors.joining(", "));
  }

  /** Waits until as many nodes as the cluster needs are its voters and serve, and returns them. */
  public List<ChaosNode> awaitMembers() {
    List<ChaosNode> serving = new ArrayList<>();
    Waits.until(
        size + " voters that serve",
        () -> {
          serving.clear();
          serving.addAll(completeMembers());
          return !serving.isEmpty();
        });
    return List.copyOf(serving);
  }

  /** Whether {@link #awaitMembers} would return at once. */
  public boolean hasAllMembers() {
    return !completeMembers().isEmpty();
  }

  private List<ChaosNode> completeMembers() {
    List<ChaosNode> serving = all.stream().filter(a -> status(a).isPresent()).toList();
    return serving.size() == size && isWhole(serving) ? serving : List.of();
  }

  /** Whether another node lists the members, and this one is not among them. */
  public boolean isRemoved(ChaosNode node) {
    for (ChaosNode other : all) {
      if (other != node && status(other).isPresent()) {
        try {
          return other.endpoint().members(LOOK).getMembersList().stream()
              .noneMatch(member -> member.getPeerURLsList().contains(node.peerUrl()));
        } catch (StatusRuntimeException e) {
          return false;
        }
      }
    }
    return false;
  }

  /** Whether exactly these nodes are the voters of one cluster, and each serves. */
  public static boolean isWhole(List<ChaosNode> nodes) {
    Set<String> expected =
        nodes.stream().map(ChaosNode::peerUrl).collect(TreeSet::new, Set::add, Set::addAll);
    Set<Long> clusters = new TreeSet<>();
    for (ChaosNode node : nodes) {
      Optional<StatusResponse> status = status(node);
      if (status.isEmpty() || status.get().getLeader() == 0 || status.get().getIsLearner()) {
        return false;
      }
      clusters.add(status.get().getHeader().getClusterId());
      if (!serves(node, expected)) {
        return false;
      }
    }
    return clusters.size() == 1;
  }

  private static boolean serves(ChaosNode node, Set<String> expected) {
    try {
      MemberListResponse members = node.endpoint().members(LOOK);
      node.endpoint().get("whole", LOOK);
      Set<String> voters = new TreeSet<>();
      for (Member member : members.getMembersList()) {
        if (member.getIsLearner() || member.getName().isEmpty()) {
          return false;
        }
        voters.addAll(member.getPeerURLsList());
      }
      return voters.equals(expected);
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  @Override
  public void close() {
    all.forEach(ChaosNode::close);
    minio.ifPresent(MinioServer::close);
    storeDisk.ifPresent(Disk::remove);
    network.close();
    fleet.close();
  }
}
