package sh.crit.e2d.itests.chaos.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.NodeMachine;
import sh.crit.e2d.itests.harness.Waits;

/**
 * One network namespace with one interface. It exists as long as a process that reads our pipe, so
 * it disappears with this process in any case.
 */
public final class Host implements NodeMachine, AutoCloseable {
  /** An unused address: the bridge sends such a frame to all hosts, and none accepts it. */
  private static final String NOWHERE = "02:00:00:00:de:ad";

  private final int number;
  private final Process holder;
  private final Family family;
  private volatile String address;

  private Host(int number, Process holder, Family family) {
    this.number = number;
    this.holder = holder;
    this.family = family;
    this.address = family.address(number);
  }

  static Host create(int number, Family family) {
    try {
      Process holder = new ProcessBuilder("unshare", "-n", "cat").start();
      Host host = new Host(number, holder, family);
      Waits.until("a network namespace", host::isApart);
      String end = "v" + number;
      Commands.run(
          List.of(), "ip link add " + end + " type veth peer name eth0 netns " + holder.pid());
      Commands.run(List.of(), "ip link set " + end + " master br0 up");
      host.run("ip link set lo up");
      host.run(family.add(host.address) + "eth0" + family.flags());
      host.run("ip link set eth0 up");
      return host;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean isApart() {
    try {
      Path ours = Files.readSymbolicLink(Path.of("/proc/self/ns/net"));
      Path its = Files.readSymbolicLink(Path.of("/proc/" + holder.pid() + "/ns/net"));
      return !ours.equals(its);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns its place in the network, from 1 on. */
  public int number() {
    return number;
  }

  @Override
  public String address() {
    return address;
  }

  /** Takes its address away. */
  void leave() {
    run(family.delete(address) + "eth0");
  }

  /** Gives it an address, which another host may have had before. */
  void moveTo(String newAddress) {
    address = newAddress;
    run(family.add(newAddress) + "eth0" + family.flags());
    run("ip neigh flush dev eth0");
  }

  @Override
  public List<String> prefix() {
    return List.of("nsenter", "-t", Long.toString(holder.pid()), "-n");
  }

  private void run(String command) {
    Commands.run(prefix(), command);
  }

  void loseWordsTo(Host other) {
    run("ip neigh replace " + other.address + " lladdr " + NOWHERE + " dev eth0 nud permanent");
  }

  void reach(Host other) {
    Commands.attempt(line("ip neigh del " + other.address + " dev eth0"));
  }

  /** Delays and loses packets if the kernel supports that; otherwise limits the bandwidth. */
  public void slow(boolean delays) {
    run(
        "tc qdisc replace dev eth0 root "
            + (delays
                ? "netem delay 80ms 30ms loss 2%"
                : "tbf rate 1mbit burst 8kb latency 300ms"));
  }

  /** Limits its bandwidth, with a queue that is long enough to lose no packet. */
  public void narrow() {
    run("tc qdisc replace dev eth0 root tbf rate 4mbit burst 4kb limit 4mb");
  }

  /** Drops all packets that other hosts send to a port. */
  public void block(int port) {
    run(
        ("nft table inet port%1$d { chain input { type filter hook input priority 0;"
                + " iif eth0 tcp dport %1$d drop; }; }")
            .formatted(port));
  }

  /** Undoes {@link #block}. */
  public void unblock(int port) {
    run("nft delete table inet port" + port);
  }

  /** Undoes {@link #slow} and {@link #narrow}. */
  public void fullSpeed() {
    Commands.attempt(line("tc qdisc del dev eth0 root"));
  }

  private List<String> line(String command) {
    List<String> line = new ArrayList<>(prefix());
    line.addAll(List.of(command.split(" ", -1)));
    return line;
  }

  @Override
  public void close() {
    Commands.attempt(List.of("ip", "link", "del", "v" + number));
    holder.destroy();
  }
}
