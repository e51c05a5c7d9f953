package sh.crit.e2d.config.internal.values;

import java.io.IOException;
import java.math.BigInteger;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses of this machine's interfaces, with the details that Linux reports under {@code
 * /proc/net}. On other systems only the addresses are known.
 */
final class InterfaceAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(InterfaceAddresses.class);
  private static final Path IPV4_ROUTES = Path.of("/proc/net/route");
  private static final Path IPV6_ROUTES = Path.of("/proc/net/ipv6_route");
  private static final Path IPV6_ADDRESSES = Path.of("/proc/net/if_inet6");

  /** The kernel's flags for an IPv6 address that is temporary, a duplicate, or deprecated. */
  private static final int PASSING = 0x01 | 0x08 | 0x20;

  private static final Pattern ZEROS = Pattern.compile("(^|:)0(:0)+(:|$)");
  private static final String NOWHERE = "0".repeat(32);

  /**
   * An address of a network interface.
   *
   * @param index the index of the interface
   * @param prefix the length of the network prefix
   * @param passing whether the kernel will drop the address or does not use it for new connections
   * @param outward whether the default route for the address family goes through the interface
   */
  record Candidate(
      String device, int index, InetAddress address, int prefix, boolean passing, boolean outward) {
    /**
     * Whether the address is on a loopback interface. BGP routers put their own address there, and
     * load balancers put an address there that several machines share.
     */
    boolean isOnLoopback() {
      return device.matches("lo\\d*");
    }

    boolean isIpv6() {
      return address instanceof Inet6Address;
    }

    private Candidate asPassing() {
      return new Candidate(device, index, address, prefix, true, outward);
    }

    /** Whether the prefix covers only this address (/32 or /128), as is usual for a floating IP. */
    boolean isSingle() {
      return prefix == address.getAddress().length * Byte.SIZE;
    }

    /** Whether the other address is in this address's subnet. */
    boolean contains(Candidate other) {
      byte[] own = address.getAddress();
      byte[] its = other.address.getAddress();
      BigInteger difference = new BigInteger(1, own).xor(new BigInteger(1, its));
      return own.length == its.length && difference.bitLength() <= own.length * Byte.SIZE - prefix;
    }

    String text() {
      return InterfaceAddresses.text(address);
    }
  }

  private InterfaceAddresses() {}

  /** Formats an address in its usual short form, without the interface name. */
  static String text(InetAddress address) {
    String text = address.getHostAddress();
    int zone = text.indexOf('%');
    return ZEROS.matcher(zone < 0 ? text : text.substring(0, zone)).replaceFirst("::");
  }

  /**
   * Lists all addresses that other machines may reach. The first address of an interface is its
   * primary one.
   */
  static List<Candidate> list() throws SocketException {
    Set<String> outward4 = defaultRoutes(IPV4_ROUTES, 1, 0, 6, 10, "00000000");
    Set<String> outward6 = defaultRoutes(IPV6_ROUTES, 0, 9, 5, 16, NOWHERE);
    Map<String, Integer> flags = ipv6Flags();
    List<Candidate> found = new ArrayList<>();
    for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
      if (!each.isUp()) {
        continue;
      }
      // The JDK lists the addresses of an interface in reverse order.
      List<InterfaceAddress> addresses = new ArrayList<>(each.getInterfaceAddresses());
      Collections.reverse(addresses);
      for (InterfaceAddress one : addresses) {
        InetAddress address = one.getAddress();
        if (address.isLinkLocalAddress() || address.isLoopbackAddress()) {
          continue;
        }
        boolean ipv6 = address instanceof Inet6Address;
        boolean passing = ipv6 && (flags.getOrDefault(hex(address), 0) & PASSING) != 0;
        boolean outward = (ipv6 ? outward6 : outward4).contains(each.getName());
        found.add(
            new Candidate(
                each.getName(),
                each.getIndex(),
                address,
                one.getNetworkPrefixLength(),
                passing,
                outward));
      }
    }
    return found;
  }

  /**
   * Like {@code list}, but also sets {@code passing} on deprecated IPv4 addresses. Finding those
   * takes some milliseconds, so it is done only if there are several addresses to choose from.
   */
  static List<Candidate> listForChoice() throws SocketException {
    List<Candidate> found = list();
    boolean choice =
        found.stream().filter(one -> !one.isIpv6() && !Address.isInside(one.device())).count() > 1;
    Set<String> deprecated = choice ? DeprecatedAddresses.ofIpv4() : Set.of();
    return found.stream()
        .map(one -> deprecated.contains(one.text()) ? one.asPassing() : one)
        .toList();
  }

  /**
   * Returns the interfaces of the default routes with the lowest metric.
   *
   * @param destination a column index in the routing table, as are {@code device} and {@code
   *     metric}
   * @param radix the radix in which the metric is written
   */
  private static Set<String> defaultRoutes(
      Path table, int destination, int device, int metric, int radix, String everywhere) {
    TreeMap<Long, Set<String>> byMetric = new TreeMap<>();
    for (String[] route : rows(table)) {
      if (route.length > Math.max(metric, device) && route[destination].equals(everywhere)) {
        byMetric
            .computeIfAbsent(Long.parseLong(route[metric], radix), any -> new HashSet<>())
            .add(route[device]);
      }
    }
    return byMetric.isEmpty() ? Set.of() : byMetric.firstEntry().getValue();
  }

  private static Map<String, Integer> ipv6Flags() {
    Map<String, Integer> flags = new HashMap<>();
    for (String[] row : rows(IPV6_ADDRESSES)) {
      flags.put(row[0], Integer.parseInt(row[4], 16));
    }
    return flags;
  }

  private static List<String[]> rows(Path table) {
    try {
      return Files.isReadable(table)
          ? Files.readAllLines(table).stream().map(line -> line.trim().split("\\s+")).toList()
          : List.of();
    } catch (IOException e) {
      LOG.debug("{} cannot be read", table, e);
      return List.of();
    }
  }

  private static String hex(InetAddress address) {
    return HexFormat.of().formatHex(address.getAddress());
  }
}
