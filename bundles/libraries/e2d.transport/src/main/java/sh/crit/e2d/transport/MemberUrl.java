package sh.crit.e2d.transport;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of a member's URL. The host may contain underscores, as container names do. etcd
 * accepts them, but Java's URI class then reports no host.
 *
 * @param host a name or an address, IPv6 without brackets
 * @param port 1 to 65535
 * @param tls whether the scheme is https
 */
public record MemberUrl(String host, int port, boolean tls) {
  private static final Pattern FORM =
      Pattern.compile("(https?)://(?:\\[([0-9A-Fa-f:.]+)\\]|([\\w.-]+)):(\\d{1,5})/?");

  private static final int LARGEST_PORT = 65535;

  /** Parses a URL; returns empty if the text is not {@code http[s]://HOST:PORT}. */
  public static Optional<MemberUrl> parse(String text) {
    Matcher url = FORM.matcher(text);
    if (!url.matches()) {
      return Optional.empty();
    }
    int port = Integer.parseInt(url.group(4));
    String host = url.group(2) == null ? url.group(3) : url.group(2);
    return port > 0 && port <= LARGEST_PORT
        ? Optional.of(new MemberUrl(host, port, url.group(1).equals("https")))
        : Optional.empty();
  }
}
