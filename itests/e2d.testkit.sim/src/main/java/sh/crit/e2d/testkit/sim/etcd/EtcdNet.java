package sh.crit.e2d.testkit.sim.etcd;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import sh.crit.e2d.testkit.sim.SimNetwork;
import sh.crit.e2d.testkit.sim.SimNetwork.Channel;
import sh.crit.e2d.testkit.sim.World;

/** All machines that may run an etcd, and the traffic between them. */
public final class EtcdNet {
  final World world;
  final SimNetwork network;
  final EtcdListener listener;

  /** Whether a leader hands over to the member that it is told, instead of only stepping down. */
  final boolean handsOver;

  private final List<EtcdHost> hosts = new ArrayList<>();
  private Deque<Runnable> atOnce;

  public EtcdNet(World world, SimNetwork network, EtcdListener listener, boolean handsOver) {
    this.handsOver = handsOver;
    this.world = world;
    this.network = network;
    this.listener = listener;
  }

  /** Adds a machine; its number is its position. */
  public EtcdHost add(String address) {
    EtcdHost host = new EtcdHost(this, hosts.size(), address);
    hosts.add(host);
    return host;
  }

  public List<EtcdHost> hosts() {
    return hosts;
  }

  private Optional<EtcdHost> byPeerUrl(String url) {
    return by(EtcdHost::peerUrl, url);
  }

  Optional<EtcdHost> byClientUrl(String url) {
    return by(EtcdHost::clientUrl, url);
  }

  private Optional<EtcdHost> by(Function<EtcdHost, String> address, String url) {
    for (EtcdHost host : hosts) {
      if (address.apply(host).equals(url)) {
        return Optional.of(host);
      }
    }
    return Optional.empty();
  }

  /** Returns the etcd at a peer URL, if a node can reach it. */
  Optional<EtcdServer> reachable(int from, String peerUrl) {
    return byPeerUrl(peerUrl)
        .filter(h -> network.connected(Channel.PEER, from, h.node()))
        .flatMap(EtcdHost::booted);
  }

  /** Whether the etcd at a peer URL lists these members; empty if a node cannot reach one there. */
  public Optional<Boolean> lists(int from, String peerUrl, long clusterId, Set<Long> ids) {
    return reachable(from, peerUrl)
        .map(s -> s.clusterId() == clusterId && s.raft().membership().ids().equals(ids));
  }

  /**
   * Returns a member at another address than its cluster lists. It connects to this one, which then
   * uses that connection.
   */
  Optional<EtcdServer> connectedFromElsewhere(EtcdServer to, long memberId) {
    return hosts.stream()
        .flatMap(h -> h.booted().stream())
        .filter(s -> s.memberId() == memberId && s.clusterId() == to.clusterId() && s.finds(to))
        .filter(s -> network.connected(Channel.PEER, s.node(), to.node()))
        .findFirst();
  }

  void send(EtcdServer from, String peerUrl, long to, RaftMessage message) {
    Optional<EtcdHost> host = byPeerUrl(peerUrl);
    if (reachable(from.node(), peerUrl).filter(s -> s.memberId() == to).isEmpty()) {
      host =
          connectedFromElsewhere(from, to)
              .map(s -> hosts.get(s.node()))
              .or(() -> byPeerUrl(peerUrl));
    }
    if (host.isEmpty()) {
      return;
    }
    deliver(from, host.get(), to, message);
  }

  private void deliver(EtcdServer from, EtcdHost host, long to, RaftMessage message) {
    Runnable delivery = () -> host.booted().ifPresent(s -> s.receive(from, to, message));
    if (atOnce == null) {
      network.send(Channel.PEER, from.node(), host.node(), delivery);
    } else if (network.connected(Channel.PEER, from.node(), host.node())) {
      atOnce.add(delivery);
    }
  }

  /** Runs an action and delivers all resulting traffic at once, for blocking calls. */
  void atOnce(Runnable what) {
    Deque<Runnable> traffic = new ArrayDeque<>();
    atOnce = traffic;
    try {
      what.run();
      while (!traffic.isEmpty()) {
        traffic.remove().run();
      }
    } finally {
      atOnce = null;
    }
  }
}
