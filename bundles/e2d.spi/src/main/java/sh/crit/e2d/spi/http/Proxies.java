package sh.crit.e2d.spi.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.MalformedURLException;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Selects proxies from environment variables: {@code HTTPS_PROXY} for {@code https://}, {@code
 * HTTP_PROXY} for {@code http://}, and no proxy for the hosts in {@code NO_PROXY}. The names may be
 * in upper or lower case. Without these variables the JVM's settings apply. {@link HttpApi} uses
 * this class; it is public for plugins that use another HTTP library.
 *
 * <p><b>Threading.</b> Safe for several threads.
 */
public final class Proxies extends ProxySelector {
  private static final Logger LOG = System.getLogger(Proxies.class.getName());
  private static final String HTTPS_PROXY = "HTTPS_PROXY";
  private static final String HTTP_PROXY = "HTTP_PROXY";
  private static final String NO_PROXY = "NO_PROXY";
  private static final int USUAL_PORT = 80;

  /** The JDK property that lists the proxy authentication schemes disabled for HTTPS tunnels. */
  private static final String KEPT_FROM_TUNNELS = "jdk.http.auth.tunneling.disabledSchemes";

  /** Holds a single instance, so that a mistake in the environment is logged only once. */
  private static final class OfThisProcess {
    static final Proxies PROXIES = new Proxies(System.getenv());
  }

  /**
   * @param login the credentials for the proxy; empty if there are none
   */
  private record Server(String host, int port, Optional<PasswordAuthentication> login) {
    Proxy proxy() {
      // Leave the host to be resolved for each connection, because its address may change.
      return new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(host, port));
    }

    @Override
    public String toString() {
      return "http://" + (login.isEmpty() ? "" : "…@") + host + ":" + port;
    }
  }

  private final Map<String, Server> servers = new LinkedHashMap<>();
  private final NoProxyHosts noProxy;

  /** The proxies of this process's environment. */
  public static Proxies ofEnvironment() {
    return OfThisProcess.PROXIES;
  }

  /**
   * @param environment the environment variables, by name
   */
  public Proxies(Map<String, String> environment) {
    noProxy = NoProxyHosts.of(value(environment, NO_PROXY));
    for (String variable : List.of(HTTPS_PROXY, HTTP_PROXY)) {
      String text = value(environment, variable);
      if (!text.isEmpty()) {
        server(text)
            .ifPresentOrElse(
                server -> servers.put(variable, server),
                // The value is not logged, because it may contain a password.
                () ->
                    LOG.log(
                        Level.WARNING,
                        "{0} is ignored: it is not of the form http://HOST:PORT",
                        variable));
      }
    }
    boolean logins = servers.values().stream().anyMatch(server -> server.login().isPresent());
    if (logins && System.getProperty(KEPT_FROM_TUNNELS) == null) {
      // Allow proxy passwords for HTTPS tunnels, which the JDK disables by default. The JDK reads
      // this property at its first request.
      System.setProperty(KEPT_FROM_TUNNELS, "");
    }
  }

  private static String value(Map<String, String> environment, String variable) {
    String capitals = environment.getOrDefault(variable, "").strip();
    return capitals.isEmpty()
        ? environment.getOrDefault(variable.toLowerCase(Locale.ROOT), "").strip()
        : capitals;
  }

  private static Optional<Server> server(String text) {
    try {
      // Unlike a URI, a URL accepts a host with underscores, which container names may have.
      URL url = new URI(text.contains("://") ? text : "http://" + text).toURL();
      if (!"http".equalsIgnoreCase(url.getProtocol()) || url.getHost().isEmpty()) {
        return Optional.empty();
      }
      int port = url.getPort() < 0 ? USUAL_PORT : url.getPort();
      return Optional.of(
          new Server(
              url.getHost(), port, Optional.ofNullable(url.getUserInfo()).map(Proxies::login)));
    } catch (URISyntaxException | MalformedURLException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static PasswordAuthentication login(String userInfo) {
    String[] parts = userInfo.replace("+", "%2B").split(":", 2);
    String password = parts.length < 2 ? "" : URLDecoder.decode(parts[1], UTF_8);
    return new PasswordAuthentication(URLDecoder.decode(parts[0], UTF_8), password.toCharArray());
  }

  /** The settings in use, by variable and without passwords; empty if there are none. */
  public Map<String, String> shown() {
    Map<String, String> shown = new LinkedHashMap<>();
    servers.forEach((variable, server) -> shown.put(variable, server.toString()));
    if (!shown.isEmpty() && !noProxy.entries().isEmpty()) {
      shown.put(NO_PROXY, String.join(",", noProxy.entries()));
    }
    return shown;
  }

  private Optional<Server> server(URI uri) {
    boolean secure = "https".equalsIgnoreCase(uri.getScheme());
    return Optional.ofNullable(servers.get(secure ? HTTPS_PROXY : HTTP_PROXY))
        .filter(server -> !noProxy.holds(uri));
  }

  @Override
  public List<Proxy> select(URI uri) {
    ProxySelector others = ProxySelector.getDefault();
    return server(uri)
        .map(server -> List.of(server.proxy()))
        .orElseGet(() ->
            noProxy.holds(uri) || others == null ? List.of(Proxy.NO_PROXY) : others.select(uri));
  }

  /** Does nothing, because the caller reports the failure. */
  @Override
  public void connectFailed(URI uri, SocketAddress address, IOException e) {}

  /** Returns the {@code Proxy-Authorization} value for requests to a URI. The value is a secret. */
  Optional<String> authorization(URI uri) {
    return server(uri).flatMap(Server::login).map(Proxies::basic);
  }

  private static String basic(PasswordAuthentication login) {
    String text = login.getUserName() + ":" + new String(login.getPassword());
    return "Basic " + Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  /**
   * Creates a connection of the JDK's older HTTP client, for libraries that use it. It does not
   * connect yet.
   *
   * @param connect how long to wait for the connection
   * @param read how long to wait for data
   */
  public HttpURLConnection open(URI uri, Duration connect, Duration read) throws IOException {
    HttpURLConnection connection =
        (HttpURLConnection) uri.toURL().openConnection(select(uri).get(0));
    connection.setConnectTimeout(Math.toIntExact(connect.toMillis()));
    connection.setReadTimeout(Math.toIntExact(read.toMillis()));
    Optional<PasswordAuthentication> login = server(uri).flatMap(Server::login);
    if (login.isPresent() && "https".equalsIgnoreCase(uri.getScheme())) {
      // Use an authenticator, because a header would be sent through the tunnel to the target
      // server.
      connection.setAuthenticator(new OfProxy(login.get()));
    } else if (login.isPresent()) {
      connection.setRequestProperty("Proxy-Authorization", basic(login.get()));
    }
    return connection;
  }

  private static final class OfProxy extends Authenticator {
    private final PasswordAuthentication login;

    OfProxy(PasswordAuthentication login) {
      this.login = login;
    }

    @Override
    protected PasswordAuthentication getPasswordAuthentication() {
      return getRequestorType() == RequestorType.PROXY ? login : null;
    }
  }
}
