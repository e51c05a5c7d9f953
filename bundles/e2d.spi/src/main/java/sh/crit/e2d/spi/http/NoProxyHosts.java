package sh.crit.e2d.spi.http;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Hosts that are reached without a proxy: those in {@code NO_PROXY}, and always this machine and
 * the cloud's metadata service, because a proxy would return the metadata of its own machine.
 *
 * @param entries hosts, domains, addresses, networks such as {@code 10.0.0.0/8}, or {@code *}; the
 *     first three may have a port
 */
record NoProxyHosts(List<String> entries) {
  private static final Pattern IPV4 =
      Pattern.compile("((25[0-5]|2[0-4]\\d|1?\\d?\\d)(\\.(?!$)|$)){4}");
  private static final Pattern PORT = Pattern.compile("(\\[.*]|[^:]*):(\\d+)");
  private static final List<String> OWN_NAMES = List.of("localhost", "metadata.google.internal");

  /** The network of Amazon's metadata service in IPv6, for example fd00:ec2::254. */
  private static final String METADATA = "fd00:ec2::/32";

  static NoProxyHosts of(String noProxy) {
    return new NoProxyHosts(
        Arrays.stream(noProxy.toLowerCase(Locale.ROOT).split("[,\\s]+"))
            .filter(entry -> !entry.isEmpty())
            .toList());
  }

  boolean holds(URI uri) {
    String host = bare(String.valueOf(uri.getHost()).toLowerCase(Locale.ROOT));
    Optional<InetAddress> address = address(host);
    if (address
        .map(NoProxyHosts::isOwn)
        .orElse(OWN_NAMES.contains(host) || within(host, "localhost"))) {
      return true;
    }
    int usual = "https".equals(uri.getScheme()) ? 443 : 80;
    int port = uri.getPort() < 0 ? usual : uri.getPort();
    return entries.stream().anyMatch(entry -> covers(entry, host, port, address));
  }

  private static boolean isOwn(InetAddress address) {
    return address.isLoopbackAddress()
        || address.isAnyLocalAddress()
        || address.isLinkLocalAddress()
        || inNetwork(METADATA, address);
  }

  private static boolean covers(String entry, String host, int port, Optional<InetAddress> ip) {
    if (entry.equals("*")) {
      return true;
    }
    if (entry.contains("/")) {
      return ip.filter(address -> inNetwork(entry, address)).isPresent();
    }
    var withPort = PORT.matcher(entry);
    boolean hasPort = withPort.matches();
    if (hasPort && !withPort.group(2).equals(Integer.toString(port))) {
      return false;
    }
    String name = bare(hasPort ? withPort.group(1) : entry);
    return ip.isPresent()
        ? ip.equals(address(name))
        : within(host, name.replaceAll("^\\*?\\.", ""));
  }

  private static boolean within(String host, String domain) {
    return !domain.isEmpty() && (host.equals(domain) || host.endsWith("." + domain));
  }

  private static boolean inNetwork(String network, InetAddress address) {
    int slash = network.indexOf('/');
    String bits = network.substring(slash + 1);
    byte[] mine = address.getAddress();
    byte[] theirs =
        address(bare(network.substring(0, slash))).map(InetAddress::getAddress).orElse(new byte[0]);
    if (mine.length != theirs.length || !bits.matches("\\d{1,3}")) {
      return false;
    }
    int length = Integer.parseInt(bits);
    for (int i = 0; i < Math.min(length, mine.length * 8); i++) {
      if (((mine[i / 8] ^ theirs[i / 8]) >> (7 - i % 8) & 1) != 0) {
        return false;
      }
    }
    return length <= mine.length * 8;
  }

  /** Removes the brackets of an IPv6 address and the trailing dot of a fully qualified name. */
  private static String bare(String host) {
    return host.startsWith("[") && host.endsWith("]")
        ? host.substring(1, host.length() - 1)
        : host.replaceAll("\\.$", "");
  }

  /** Parses an IP address literal; empty for a host name, which is never resolved. */
  private static Optional<InetAddress> address(String host) {
    try {
      return host.contains(":") || IPV4.matcher(host).matches()
          ? Optional.of(InetAddress.getByName(host))
          : Optional.empty();
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }
}
