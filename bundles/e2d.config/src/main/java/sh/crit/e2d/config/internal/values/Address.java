package sh.crit.e2d.config.internal.values;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;
import sh.crit.e2d.config.internal.model.MessageText;

/**
 * A {@code host:port} as users write it.
 *
 * @param host the host; empty if only a port was written
 * @param port 1 to 65535
 */
public record Address(String host, int port) {
  private static final int MAX_HOST_LENGTH = 253;
  private static final int LARGEST_PORT = 65535;

  private static final Pattern URL = Pattern.compile("^[A-Za-z]+://([^/]*)/*$");

  private static final Pattern INSIDE =
      Pattern.compile(
          "(docker|br-|virbr|lxcbr|lxdbr|incusbr|cni|cbr|podman|veth|vnet|cali|flannel|cilium|lxc"
              + "|kube-|nodelocaldns|weave|tunl|dummy|tailscale|zt|wg).*");

  /** The IPv4 wildcard address, which stands for all interfaces. */
  public static final String ANY = "0.0.0.0";

  /**
   * Whether an interface has the name of a bridge or tunnel that container runtimes and hypervisors
   * create on every machine.
   */
  public static boolean isInside(String device) {
    return INSIDE.matcher(device).matches();
  }

  /**
   * Parses the address of another node. Also accepts a URL, because etcd uses URLs for its peers.
   *
   * @throws IllegalArgumentException in the same cases as {@link #parse}
   */
  static Address ofPeer(String text, int defaultPort) {
    return parse(URL.matcher(text).replaceFirst("$1"), defaultPort);
  }

  /**
   * Removes the trailing dot from a DNS name, and the leading zeros from the parts of an IPv4
   * address.
   */
  static String plain(String host) {
    if (isHost(host) && isIpv4(host)) {
      return host.replaceAll("(?<![0-9])0+(?=[0-9])", "");
    }
    return host.length() > 1 && host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
  }

  /**
   * Parses {@code host:port}, {@code :port}, {@code host}, {@code [v6]:port} or {@code [v6]}. An
   * IPv6 address without brackets is refused, because it does not show where the port begins.
   *
   * @throws IllegalArgumentException if the text is invalid. The message is worded to follow the
   *     value, as in "is not an address", and gives a correct example.
   */
  public static Address parse(String text, int defaultPort) {
    String sample = "write host:port, for example 10.0.2.15:" + defaultPort;
    if (text.contains("://")) {
      throw new IllegalArgumentException("is a URL, not an address; " + sample);
    }
    String host = text;
    String port = "";
    int colon = text.lastIndexOf(':');
    if (text.startsWith("[")) {
      int bracket = text.indexOf(']');
      String rest = bracket < 0 ? "?" : text.substring(bracket + 1);
      if (!rest.isEmpty() && !rest.startsWith(":")) {
        throw new IllegalArgumentException("is not an address; " + sample);
      }
      host = text.substring(1, bracket);
      port = rest;
      if (host.indexOf(':') < 0) {
        throw new IllegalArgumentException("is not an address; " + sample);
      }
    } else if (colon >= 0 && colon == text.indexOf(':')) {
      host = text.substring(0, colon);
      port = text.substring(colon);
    } else if (isHost(text) && colon >= 0) {
      String end = ":" + defaultPort;
      throw new IllegalArgumentException(
          "is an IPv6 address without brackets; write it as \"["
              + (text.endsWith(end) ? text.substring(0, text.length() - end.length()) : text)
              + "]:"
              + defaultPort
              + "\"");
    }
    host = plain(host);
    boolean portAlone = host.isEmpty() && text.startsWith(":");
    if (!portAlone && !isHost(host)) {
      throw new IllegalArgumentException("is not an address; " + sample);
    }
    return new Address(host, port.isEmpty() ? defaultPort : port(port.substring(1), sample));
  }

  /** Whether the text is a host name, an IPv4 address, or an IPv6 address without brackets. */
  public static boolean isHost(String text) {
    if (text.isEmpty() || text.length() > MAX_HOST_LENGTH) {
      return false;
    }
    if (text.indexOf(':') >= 0) {
      return MessageText.madeOf(text, ":.") && isIpv6(text);
    }
    if (!MessageText.madeOf(text, ".-_") || text.startsWith(".") || text.contains("..")) {
      return false;
    }
    boolean numeric = MessageText.isDigits(text.replace(".", ""));
    return !numeric || isIpv4(text);
  }

  /** Whether the host is empty or a wildcard address, and so stands for all interfaces. */
  public static boolean isUnspecified(String host) {
    return host.isEmpty() || host.equals(ANY) || isAnyV6(host);
  }

  /** Whether the host is a loopback address or localhost. */
  public static boolean isLoopback(String host) {
    return host.startsWith("127.") || host.equals("::1") || host.equals("localhost");
  }

  private static boolean isAnyV6(String host) {
    return host.indexOf(':') >= 0 && host.chars().allMatch(c -> c == ':' || c == '0');
  }

  private static boolean isIpv4(String text) {
    String[] parts = text.split("\\.", -1);
    for (String part : parts) {
      if (part.length() > 3 || !MessageText.isDigits(part) || Integer.parseInt(part) > 255) {
        return false;
      }
    }
    return parts.length == 4;
  }

  /** Whether the host is an IPv4 address, or an IPv6 address without brackets. */
  public static boolean isLiteral(String host) {
    return host.indexOf(':') >= 0 ? isIpv6(host) : isIpv4(host);
  }

  /** Whether the text is an IPv6 address. It is put in brackets to prevent a DNS lookup. */
  private static boolean isIpv6(String text) {
    try {
      return InetAddress.getByName("[" + text + "]") != null;
    } catch (UnknownHostException e) {
      return false;
    }
  }

  private static int port(String digits, String sample) {
    if (!MessageText.isDigits(digits)) {
      throw new IllegalArgumentException("has no port number; " + sample);
    }
    int port = digits.length() > 5 ? LARGEST_PORT + 1 : Integer.parseInt(digits);
    if (port < 1 || port > LARGEST_PORT) {
      throw new IllegalArgumentException("has a port that is not between 1 and 65535; " + sample);
    }
    return port;
  }
}
