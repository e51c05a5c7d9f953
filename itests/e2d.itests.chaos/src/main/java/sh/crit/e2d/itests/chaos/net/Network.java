package sh.crit.e2d.itests.chaos.net;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.itests.harness.Commands;

/**
 * A bridge in the network namespace of this process, with one namespace per node. The process must
 * run in its own user and network namespaces, so that the machine's network is not affected.
 */
public final class Network implements AutoCloseable {
  private static final int HERE = 254;
  private static final int FIRST_UNUSED = 100;

  private final Family family;
  private final List<Host> hosts = new ArrayList<>();
  private int unused;

  /** Creates the bridge of a network with IPv4 addresses. */
  public Network() {
    this(Family.IPV4);
  }

  /** Creates the bridge. */
  public Network(Family family) {
    this.family = family;
    Commands.run(List.of(), "ip link set lo up");
    Commands.run(List.of(), "ip link add br0 type bridge");
    Commands.run(List.of(), family.add(family.address(HERE)) + "br0" + family.flags());
    Commands.run(List.of(), "ip link set br0 up");
  }

  /** Adds a host that all others can reach. */
  public Host join() {
    int number = hosts.size() + 1;
    Host host = Host.create(number, family);
    hosts.add(host);
    return host;
  }

  /** Gives hosts other addresses, all at the same time. */
  public void readdress(Map<Host, String> addresses) {
    addresses.keySet().forEach(Host::leave);
    addresses.forEach(Host::moveTo);
    Commands.run(List.of(), "ip neigh flush dev br0");
  }

  /** Returns an address that no host has had. */
  public String unused() {
    return family.address(FIRST_UNUSED + unused++);
  }

  /** Whether the kernel can delay packets; otherwise the bandwidth is limited. */
  public static boolean delays() {
    String probe = "unshare -n tc qdisc add dev lo root netem delay 0ms";
    return Commands.attempt(List.of(probe.split(" ", -1))).exit() == 0;
  }

  /** Blocks traffic from one group to the other, but not in the opposite direction. */
  public static void deafen(List<Host> senders, List<Host> receivers) {
    for (Host sender : senders) {
      receivers.stream().filter(r -> r != sender).forEach(sender::loseWordsTo);
    }
  }

  /** Blocks traffic between both groups in both directions. */
  public static void part(List<Host> some, List<Host> others) {
    deafen(some, others);
    deafen(others, some);
  }

  /** Lets all traffic pass again between two groups. */
  public static void unite(List<Host> some, List<Host> others) {
    for (Host one : some) {
      for (Host other : others) {
        one.reach(other);
        other.reach(one);
      }
    }
  }

  /** Returns the address at which the hosts reach this process. */
  public String here() {
    return family.address(HERE);
  }

  @Override
  public void close() {
    hosts.forEach(Host::close);
    Commands.attempt(List.of("ip", "link", "del", "br0"));
  }
}
