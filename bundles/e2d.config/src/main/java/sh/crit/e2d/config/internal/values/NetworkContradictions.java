package sh.crit.e2d.config.internal.values;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Configuration.Network;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.ValueTypes.Listener;

/** Reports address settings that would keep nodes from listening or from finding each other. */
final class NetworkContradictions {
  private final ValueParser values;
  private final NetworkValues addresses;

  NetworkContradictions(ValueParser values, NetworkValues addresses) {
    this.addresses = addresses;
    this.values = values;
  }

  void checkPeers(Configuration configuration) {
    seeds(configuration);
    ports(configuration.get(Keys.INITIAL_PEERS), configuration.network());
    checkReachable(configuration);
  }

  private void seeds(Configuration configuration) {
    boolean sound = values.isValid(Keys.DISCOVERY_TYPE) && values.isValid(Keys.INITIAL_PEERS);
    boolean fixed = configuration.get(Keys.DISCOVERY_TYPE).equals("static");
    boolean several = configuration.requiredClusterSize() > 1;
    if (sound && fixed && several && configuration.get(Keys.INITIAL_PEERS).isEmpty()) {
      values.refuse(
          Keys.CLUSTER_SIZE,
          configuration.requiredClusterSize()
              + " needs a way to find peers; set discovery.initialPeers or discovery.type");
    }
    int named = nodes(configuration);
    if (sound && fixed && named > 2 && !values.given(Keys.CLUSTER_SIZE)) {
      values.warn(
          Keys.CLUSTER_SIZE,
          "is not set, so the "
              + named
              + " nodes implied by discovery.initialPeers do not bootstrap a cluster; set it to 3, 5"
              + " or 7 for a cluster that survives the loss of a node, or to 1");
    }
    if (fixed && values.given(Keys.DISCOVERY_MATCHES) && sound) {
      values.warn(Keys.DISCOVERY_MATCHES, "has no effect without discovery.type; set the type");
    }
  }

  /** Counts the nodes that the initial peers imply, including this node if the list omits it. */
  private static int nodes(Configuration configuration) {
    List<HostPort> peers = configuration.get(Keys.INITIAL_PEERS);
    HostPort own = configuration.network().gossip().advertised();
    boolean literal = peers.stream().allMatch(peer -> Address.isLiteral(peer.host()));
    return peers.size() + (literal && !peers.isEmpty() && !peers.contains(own) ? 1 : 0);
  }

  /**
   * Rejects initial peers that have an etcd port instead of the gossip port. This is a common
   * mistake, and etcd does not answer gossip.
   */
  private void ports(List<HostPort> peers, Network network) {
    for (Listener etcd : List.of(network.peer(), network.client())) {
      peers.stream()
          .filter(peer -> peer.port() == etcd.port() && etcd.port() != network.gossip().port())
          .findFirst()
          .filter(peer -> values.isValid(Keys.INITIAL_PEERS))
          .ifPresent(peer ->
              values.refuse(
                  Keys.INITIAL_PEERS,
                  peer
                      + " has a port of etcd, but nodes find each other at "
                      + values.problems().nameOf(Keys.LISTEN_GOSSIP)
                      + "; write "
                      + new HostPort(peer.host(), network.gossip().port())));
    }
  }

  /** Rejects advertised loopback addresses, which would make every peer connect to itself. */
  private void checkReachable(Configuration configuration) {
    boolean detected = !values.given(Keys.HOST) && Address.isLoopback(configuration.host());
    boolean here =
        configuration.get(Keys.INITIAL_PEERS).stream()
            .anyMatch(peer -> Address.isLoopback(peer.host()));
    Network network = configuration.network();
    boolean chosen =
        Stream.of(network.gossip(), network.peer())
            .allMatch(listener -> Address.isLoopback(listener.bindHost()));
    if (detected && !here && !chosen && configuration.requiredClusterSize() > 1) {
      values.refuse(
          Keys.HOST,
          "is not set, and this machine has only loopback, where other machines do not reach it;"
              + " connect it to their network, or write 127.0.0.1 if all nodes run here");
    }
    boolean misled =
        Stream.of(network.gossip(), network.peer(), network.client())
            .anyMatch(listener -> Address.isLoopback(listener.advertised().host()));
    if (misled && !here && configuration.requiredClusterSize() > 1 && addresses.hasRemotePeer()) {
      refuseLoopback(Keys.LISTEN_GOSSIP, network.gossip());
      refuseLoopback(Keys.LISTEN_PEER, network.peer());
      refuseLoopback(Keys.LISTEN_CLIENT, network.client());
    }
  }

  private void refuseLoopback(Key<?> key, Listener listener) {
    String host = listener.advertised().host();
    Key<?> blamed = values.given(Keys.HOST) && !values.given(key) ? Keys.HOST : key;
    if (Address.isLoopback(host) && values.given(blamed) && values.isValid(blamed)) {
      values.refuse(
          blamed,
          host
              + " would make the other nodes connect to themselves; write an address of this"
              + " machine that they can reach");
    }
  }

  void checkListeners(Configuration configuration) {
    List<Key<?>> keys =
        new ArrayList<>(List.of(Keys.LISTEN_CLIENT, Keys.LISTEN_PEER, Keys.LISTEN_GOSSIP));
    List<Listener> listeners =
        new ArrayList<>(
            List.of(
                configuration.network().client(),
                configuration.network().peer(),
                configuration.network().gossip()));
    for (Key<?> key : List.of(Keys.LISTEN_WEB, Keys.LISTEN_PAGE)) {
      Optional<HostPort> at =
          key.equals(Keys.LISTEN_WEB)
              ? configuration.get(Keys.LISTEN_WEB).configured()
              : configuration.get(Keys.LISTEN_PAGE);
      at.ifPresent(address -> keys.add(key));
      at.ifPresent(address -> listeners.add(new Listener(address.host(), address, false)));
    }
    for (int i = 0; i < keys.size(); i++) {
      for (int j = i + 1; j < keys.size(); j++) {
        if (clash(listeners.get(i), listeners.get(j))
            && values.isValid(keys.get(i))
            && values.isValid(keys.get(j))) {
          boolean second = values.given(keys.get(j));
          Key<?> blamed = keys.get(second ? j : i);
          Key<?> other = keys.get(second ? i : j);
          values.refuse(blamed, taken(listeners.get(i), other));
        }
      }
      checkFlags(configuration, keys.get(i), listeners.get(i));
    }
  }

  /** Rejects a port in {@code etcd.flags} that conflicts with the given listener. */
  private void checkFlags(Configuration configuration, Key<?> key, Listener own) {
    for (String flag : EtcdFlags.LISTENING) {
      if (values.isValid(key)
          && EtcdFlags.listeners(configuration.get(Keys.ETCD_FLAGS), flag)
              .anyMatch(other -> clash(own, other))) {
        values.refuse(Keys.ETCD_FLAGS, flag + " " + taken(own, key));
      }
    }
  }

  private String taken(Listener listener, Key<?> by) {
    return "has the port %s of %s on the same host; choose another port"
        .formatted(listener.port(), values.problems().nameOf(by));
  }

  private static boolean clash(Listener one, Listener other) {
    return one.port() == other.port()
        && (one.bindHost().equals(other.bindHost())
            || Address.isUnspecified(one.bindHost())
            || Address.isUnspecified(other.bindHost()));
  }
}
