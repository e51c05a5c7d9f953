package sh.crit.e2d.itests.chaos.cluster;

import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import sh.crit.e2d.itests.chaos.Waits;
import sh.crit.e2d.itests.chaos.net.Host;
import sh.crit.e2d.itests.chaos.net.Network;

/** Appliances that know each other's addresses, and their state as seen from outside. */
public final class ChaosCluster implements AutoCloseable {
  private static final Duration LOOK = Duration.ofSeconds(1);

  private final Network network;
  private final List<ChaosNode> all = new ArrayList<>();
  private final Duration memberTimeout;

  /**
   * How many of the nodes discovery names; nodes wait for each named one, because it may have data.
   */
  private int known;

  /** The etcd that they run; empty for the appliance's own. */
  private String etcd = "";

  /**
   * Creates the machines; nothing runs yet.
   *
   * @param home the unpacked appliance
   * @param dir for the nodes' files
   * @param nodes their number; not all need to run
   * @param size requiredClusterSize
   * @param memberTimeout healthCheckTimeout
   */
  public ChaosCluster(
      Network network, Path home, Path dir, int nodes, int size, Duration memberTimeout) {
    this.network = network;
    this.memberTimeout = memberTimeout;
    List<Host> hosts = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      hosts.add(network.join());
    }
    this.known = size;
    String settings = settings(hosts, size);
    for (Host host : hosts) {
      Path own = dir.resolve(host.address().replace(':', '-'));
      try {
        Files.createDirectories(own);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      all.add(new ChaosNode(home, own, host, settings));
    }
  }

  private String settings(List<Host> hosts, int size) {
    return etcd
        + "requiredClusterSize: %d%nhealthCheckInterval: 5s%nhealthCheckTimeout: %ds%ndiscovery:%n  initialPeers: [\"%s\"]%n"
            .formatted(
                size,
                memberTimeout.toSeconds(),
                hosts.stream()
                    .limit(known)
                    .map(h -> h.inUrl() + ":7980")
                    .collect(Collectors.joining("\", \"")));
  }

  public Network network() {
    return network;
  }

  /** Returns the nodes in the order of their addresses. */
  public List<ChaosNode> nodes() {
    return all;
  }

  /** Returns the first nodes. */
  public List<ChaosNode> first(int count) {
    return all.subList(0, count);
  }

  /** Sets the cluster size in the configuration of all nodes. */
  public void resize(int size) {
    known = Math.max(known, size);
    List<Host> hosts = all.stream().map(ChaosNode::host).toList();
    all.forEach(a -> a.configure(settings(hosts, size)));
  }

  /** Gives nodes other addresses at the same time, and tells all nodes the addresses of all. */
  public void readdress(Map<ChaosNode, String> addresses) {
    Map<Host, String> byHost = new HashMap<>();
    addresses.forEach((node, address) -> byHost.put(node.host(), address));
    network.readdress(byHost);
    addresses.keySet().forEach(ChaosNode::follow);
    resize(known);
  }

  /** Configures the etcd to run on the first nodes, as many as the cluster has members. */
  public void etcd(Path binary, int size) {
    etcd = "etcd: {binary: %s}%n".formatted(binary);
    resize(size);
  }

  /** Returns the node whose etcd reports that it is the leader. */
  public Optional<ChaosNode> leader() {
    return all.stream().filter(a -> status(a).filter(ChaosCluster::leads).isPresent()).findFirst();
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

  /**
   * Returns the nodes that serve and are all voters of one cluster; empty when it is incomplete.
   */
  public List<ChaosNode> voting() {
    List<ChaosNode> serving = all.stream().filter(a -> status(a).isPresent()).toList();
    return isWhole(serving) ? serving : List.of();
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
    network.close();
  }
}
