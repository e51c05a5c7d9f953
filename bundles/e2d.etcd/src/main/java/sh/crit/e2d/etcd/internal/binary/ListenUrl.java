package sh.crit.e2d.etcd.internal.binary;

import java.net.URI;
import java.net.URISyntaxException;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * A URL with scheme, host and port, as etcd expects it.
 *
 * @param https whether the scheme is https, else http
 * @param host a name or an address, IPv6 without brackets
 * @param port the port, 1 to 65535
 * @param text the URL as it was configured
 */
public record ListenUrl(boolean https, String host, int port, String text) {
  /**
   * Parses a URL.
   *
   * @param key the name of the setting, for the error message
   * @throws E2dException BAD_CONFIGURATION
   */
  public static ListenUrl parse(String key, String text) throws E2dException {
    try {
      URI uri = new URI(text);
      String scheme = uri.getScheme();
      boolean known = "http".equals(scheme) || "https".equals(scheme);
      if (known && uri.getHost() != null && uri.getPort() > 0 && uri.getPort() <= 65535) {
        String host = uri.getHost();
        String bare = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        return new ListenUrl("https".equals(scheme), bare, uri.getPort(), text);
      }
      throw bad(key, text, null);
    } catch (URISyntaxException e) {
      throw bad(key, text, e);
    }
  }

  /** Returns the same address with TLS. */
  public ListenUrl secured() {
    return https ? this : new ListenUrl(true, host, port, text.replaceFirst("^http:", "https:"));
  }

  /** Returns the same address without TLS. */
  ListenUrl plain() {
    return https ? new ListenUrl(false, host, port, text.replaceFirst("^https:", "http:")) : this;
  }

  /**
   * Whether other machines can connect without TLS. Host names need not be resolved, because etcd
   * listens only on IP addresses and localhost.
   */
  boolean isOpen() {
    return !https && !host.matches("127\\..*|::1|localhost");
  }

  private static E2dException bad(String key, String text, Throwable cause) {
    String message =
        key + " is '" + text + "'; it must be a URL with a port, for example http://10.0.2.15:2379";
    return new E2dException(ErrorCode.BAD_CONFIGURATION, "config.etcd", key, message, cause);
  }

  @Override
  public String toString() {
    return text;
  }
}
