package sh.crit.e2d.config.internal.machine;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.common.process.ProcessInfo;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.ValueTypes.Listener;
import sh.crit.e2d.config.internal.model.MessageText;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.values.HostAddresses;

/** Checks that addresses belong to this machine and are free. */
public final class AddressCheck {
  private static final int LAST_PRIVILEGED_PORT = 1023;
  private static final String DATA_DIR = "--data-dir=";

  private final HostAddresses hosts;
  private final Problems problems;

  public AddressCheck(HostAddresses hosts, Problems problems) {
    this.hosts = hosts;
    this.problems = problems;
  }

  /**
   * Warns if the advertised address does not belong to this machine. That is not an error, because
   * NAT may be in use.
   */
  public void own(String host, ValueOrigin origin) {
    Optional<InetAddress> address = hosts.resolve(host);
    if (address.isEmpty()) {
      problems.error(origin, unresolved(host));
    } else if (!isOurs(address.get())) {
      problems.warn(
          origin,
          host + " is not an address of this machine; check that peers can reach this node there");
    } else if (address.get().isLoopbackAddress() && !isLoopbackUp()) {
      problems.warn(
          origin,
          host
              + " does not answer, because the loopback interface is down; run: ip link set lo up");
    }
  }

  private static String unresolved(String name) {
    return name
        + " is a bad address: it does not resolve; add the name to DNS or /etc/hosts, or write an address of this machine";
  }

  private static boolean isLoopbackUp() {
    try {
      for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
        if (each.isLoopback() && each.isUp()) {
          return true;
        }
      }
      return false;
    } catch (SocketException e) {
      // The JDK throws this exception if no interface has an address.
      return false;
    }
  }

  /** Warns about peers whose names do not resolve here. */
  public void peers(List<HostPort> peers, ValueOrigin origin) {
    List<String> names = peers.stream().map(HostPort::host).toList();
    Set<String> known = hosts.resolveSoon(names).keySet();
    names.stream()
        .filter(name -> !known.contains(name))
        .forEach(host ->
            problems.warn(
                origin,
                host
                    + " does not resolve, so this node would wait for it; write its address, or add"
                    + " the name to DNS or /etc/hosts"));
  }

  /**
   * Reports a problem if the node could not listen on the address.
   *
   * @param own the node's own processes. Ports that they hold are not a problem, because they are
   *     released before the address is needed
   */
  public void free(Listener listener, ValueOrigin origin, Supplier<Stream<ProcessHandle>> own) {
    Optional<InetAddress> address = hosts.resolve(listener.bindHost());
    if (address.isEmpty()) {
      problems.error(origin, unresolved(listener.bindHost()));
    } else if (!isOurs(address.get())) {
      problems.error(
          origin,
          new HostPort(listener.bindHost(), listener.port())
              + " is a bad address: it is not on this machine; write one that is, or 0.0.0.0:"
              + listener.port());
    } else {
      bind(new InetSocketAddress(address.get(), listener.port()), listener, origin, own);
    }
  }

  private void bind(
      InetSocketAddress address,
      Listener listener,
      ValueOrigin origin,
      Supplier<Stream<ProcessHandle>> own) {
    HostPort shown = new HostPort(listener.bindHost(), listener.port());
    try (ServerSocket socket = new ServerSocket()) {
      // Lingering connections of a process that has exited must not make the address appear in use.
      socket.setReuseAddress(true);
      socket.bind(address, 1);
    } catch (BindException e) {
      if (listener.port() <= LAST_PRIVILEGED_PORT && denied(e)) {
        problems.error(
            origin,
            shown + " needs a privileged user; choose a port above " + LAST_PRIVILEGED_PORT);
      } else if (!ListeningSockets.heldOnlyBy(own.get().toList(), address)) {
        problems.error(
            ErrorCode.ADDRESS_IN_USE, origin, shown + " is in use by " + holder(address));
      }
    } catch (IOException e) {
      problems.error(
          origin, shown + " cannot be used, " + e.getMessage() + "; choose another address");
    }
  }

  /** Describes the process that holds an address, and the remedy. */
  private static String holder(InetSocketAddress address) {
    return ProcessHandle.allProcesses()
        .flatMap(process ->
            dataDir(process).filter(any -> ListeningSockets.heldOnlyBy(List.of(process), address)))
        .findFirst()
        .map(dir ->
            "another process, the etcd of "
                + MessageText.printable(dir)
                + "; if dataDir has changed, set it back, or else stop that process or choose another port")
        .orElse("another process; stop that process, or choose another port");
  }

  private static Stream<String> dataDir(ProcessHandle process) {
    return ProcessInfo.of(process).commandLine().stream()
        .filter(word -> word.startsWith(DATA_DIR))
        .map(word -> word.substring(DATA_DIR.length()));
  }

  private static boolean denied(BindException e) {
    return String.valueOf(e.getMessage()).contains("ermission");
  }

  /**
   * Whether the address belongs to this machine. All of 127/8 does, although the interface lists
   * only 127.0.0.1.
   */
  private static boolean isOurs(InetAddress address) {
    if (address.isAnyLocalAddress() || address.isLoopbackAddress()) {
      return true;
    }
    try {
      return NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      // If the lookup fails, assume that the address is local. Binding to it will show whether it
      // is.
      return true;
    }
  }
}
