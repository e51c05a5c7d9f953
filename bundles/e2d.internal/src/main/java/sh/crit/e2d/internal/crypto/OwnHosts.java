package sh.crit.e2d.internal.crypto;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Finds the host names and addresses of this machine, for certificates. Thread-safe. */
public final class OwnHosts {
  /** The name and addresses at which every node is reachable from its own machine. */
  public static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "::1");

  /**
   * The preferred source of the host name. Java's own lookup also resolves the name, which may be
   * slow.
   */
  private static final Path KERNEL = Path.of("/proc/sys/kernel/hostname");

  private static final int MAX = 253;
  private static final String LABEL = "[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?";

  /**
   * Matches a host name. A text of only digits and dots is excluded, because it is a mistyped
   * address or a container ID.
   */
  private static final Pattern NAME =
      Pattern.compile("(\\*\\.)?(?![0-9.]+$)" + LABEL + "(\\." + LABEL + ")*\\.?");

  private OwnHosts() {}

  /** Whether a certificate can contain this host name. False for an IP address. */
  public static boolean isName(String host) {
    return host.length() <= MAX && NAME.matcher(host).matches();
  }

  /**
   * Returns the loopback entries, the host name, and the addresses of interfaces that are up, as
   * far as they can be determined.
   */
  public static Set<String> find() {
    Set<String> hosts = new TreeSet<>(LOOPBACK);
    String name = name();
    // Linux allows names that no certificate can carry.
    if (isName(name)) {
      hosts.add(name);
    }
    try {
      for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
        if (each.isUp()) {
          Collections.list(each.getInetAddresses()).stream()
              .filter(OwnHosts::isForOthers)
              .forEach(address -> hosts.add(written(address)));
        }
      }
    } catch (SocketException e) {
      // An interface has disappeared meanwhile. The addresses found so far are still valid.
      return hosts;
    }
    return hosts;
  }

  /** The host name; empty if there is none. */
  private static String name() {
    try {
      return Files.exists(KERNEL)
          ? Files.readString(KERNEL).strip()
          : InetAddress.getLocalHost().getHostName();
    } catch (IOException e) {
      return "";
    }
  }

  /** Formats an address without the interface name that Java appends to some addresses. */
  private static String written(InetAddress address) {
    return address.getHostAddress().split("%", 2)[0];
  }

  /**
   * Whether other machines can use the address. Link-local addresses are only valid on their own
   * link.
   */
  private static boolean isForOthers(InetAddress address) {
    return !address.isLoopbackAddress() && !address.isLinkLocalAddress();
  }
}
