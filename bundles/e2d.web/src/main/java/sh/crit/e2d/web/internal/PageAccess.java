package sh.crit.e2d.web.internal;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsExchange;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import sh.crit.e2d.transport.tls.PortRules;

/**
 * Decides who may see the status page. On loopback, everybody may. Over TLS, a visitor needs a
 * client certificate or a token of the cluster. All other requests are refused. Thread-safe.
 */
final class PageAccess {
  private static final Pattern HOST =
      Pattern.compile("(?:\\[([0-9a-f:.]+)]|([a-z0-9._-]+?)\\.?)(?::\\d{1,5})?");
  private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|::1");
  private static final Pattern IN_QUERY = Pattern.compile("(?:^|&)token=([^&]*)");

  /** With this prefix browsers accept the cookie only from this host, and only over TLS. */
  private static final String COOKIE = "__Host-e2d";

  private static final Pattern IN_COOKIE = Pattern.compile("(?:^|;) *" + COOKIE + "=([^;]*)");
  private static final Pattern BEARER = Pattern.compile("(?i)^bearer +(\\S+)");
  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;

  private final PageTokens tokens;
  private final KeyReaders readers;
  private final PortRules rules;
  private final boolean keyNames;

  /**
   * @param rules the flags with which etcd restricts the certificates of clients
   * @param keyNames whether etcd key names may be shown at all; if false, no visitor sees them
   */
  PageAccess(PageTokens tokens, KeyReaders readers, PortRules rules, boolean keyNames) {
    this.rules = rules;
    this.tokens = tokens;
    this.readers = readers;
    this.keyNames = keyNames;
  }

  /**
   * Decides whether a response may contain etcd key names. A token is sufficient, because only
   * somebody who can run commands on a node can create one. A certificate must also have the right
   * to read all keys, because every application has a certificate. Health responses are filtered
   * too, because unauthenticated clients can get them.
   */
  NameFilter names(HttpExchange exchange) {
    if (exchange instanceof HttpsExchange secure) {
      return new NameFilter(
          keyNames
              && (hasToken(secure)
                  || certificate(secure.getSSLSession()).filter(readers::includes).isPresent()));
    }
    return new NameFilter(
        keyNames
            && isLocal(exchange.getLocalAddress(), exchange.getRemoteAddress())
            && isOwnHost(exchange));
  }

  /** Returns the refusal or redirect for a request; empty if the request may proceed. */
  Optional<WebResponse> check(HttpExchange exchange) {
    boolean local = isLocal(exchange.getLocalAddress(), exchange.getRemoteAddress());
    if (!local && !(exchange instanceof HttpsExchange)) {
      return Optional.of(
          WebResponse.text(
              403,
              "the status page needs loopback or TLS; e2d page shows how to reach it. The paths here are "
                  + String.join(", ", MonitoringResponses.paths())));
    }
    if (!isOwnHost(exchange)) {
      return Optional.of(
          WebResponse.text(
              421,
              "the Host header does not match this node; use an address that e2d page prints"));
    }
    return exchange instanceof HttpsExchange secure ? authenticate(secure) : Optional.empty();
  }

  static boolean isLocal(InetSocketAddress server, InetSocketAddress client) {
    return server.getAddress().isLoopbackAddress() && client.getAddress().isLoopbackAddress();
  }

  /**
   * Whether the Host header refers to this node. This prevents DNS rebinding, in which a website
   * points its own name at this address to read the page.
   */
  private static boolean isOwnHost(HttpExchange exchange) {
    List<String> headers = exchange.getRequestHeaders().getOrDefault("Host", List.of());
    Matcher host = HOST.matcher(headers.size() == 1 ? headers.get(0).toLowerCase(Locale.ROOT) : "");
    if (!host.matches()) {
      return false;
    }
    String name = host.group(1) == null ? host.group(2) : host.group(1);
    return LOOPBACK.matcher(name).matches()
        || (exchange instanceof HttpsExchange secure && isNamed(name, secure.getSSLSession()));
  }

  private static boolean isNamed(String host, SSLSession session) {
    try {
      Collection<List<?>> names =
          ((X509Certificate) session.getLocalCertificates()[0]).getSubjectAlternativeNames();
      String plain =
          host.contains(":") ? InetAddress.getByName("[" + host + "]").getHostAddress() : host;
      return names != null
          && names.stream()
              .filter(name -> name.get(0).equals(DNS_NAME) || name.get(0).equals(IP_ADDRESS))
              .map(name -> name.get(1).toString().toLowerCase(Locale.ROOT))
              .anyMatch(
                  name -> name.equals(plain) || name.equals(plain.replaceFirst("^[^.]+", "*")));
    } catch (CertificateParsingException | UnknownHostException e) {
      return false;
    }
  }

  private Optional<WebResponse> authenticate(HttpsExchange exchange) {
    Optional<String> linked =
        token(IN_QUERY, Stream.ofNullable(exchange.getRequestURI().getRawQuery()));
    if (linked.isPresent()) {
      // Move the token from the URL into a cookie, so that it shows neither on the screen nor on a
      // printout.
      exchange
          .getResponseHeaders()
          .set(
              "Set-Cookie",
              COOKIE + "=" + linked.get() + "; Path=/; Secure; HttpOnly; SameSite=Lax");
      exchange.getResponseHeaders().set("Location", "./");
      return Optional.of(WebResponse.text(303, "the page is at /"));
    }
    if (certificate(exchange.getSSLSession()).isPresent() || hasToken(exchange)) {
      return Optional.empty();
    }
    exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer realm=\"e2d\"");
    return Optional.of(
        WebResponse.text(
            401,
            "this needs a client certificate of the cluster, or a token that has not expired; e2d page prints a link with one"));
  }

  private boolean hasToken(HttpExchange exchange) {
    return token(IN_COOKIE, headers(exchange, "Cookie")).isPresent()
        || token(BEARER, headers(exchange, "Authorization")).isPresent();
  }

  private static Stream<String> headers(HttpExchange exchange, String name) {
    return exchange.getRequestHeaders().getOrDefault(name, List.of()).stream();
  }

  /** Returns the first token that the pattern finds in the texts; empty if it is not valid. */
  private Optional<String> token(Pattern place, Stream<String> texts) {
    return texts
        .flatMap(text -> place.matcher(text).results())
        .map(found -> found.group(1))
        .findFirst()
        .filter(tokens::accepts);
  }

  /**
   * Returns the client certificate if it is still valid. The handshake has verified it, but the
   * certificate may have expired or been revoked during the TLS session.
   */
  private Optional<X509Certificate> certificate(SSLSession session) {
    try {
      List<X509Certificate> chain =
          Stream.of(session.getPeerCertificates()).map(X509Certificate.class::cast).toList();
      chain.getFirst().checkValidity();
      return Optional.of(chain.getFirst()).filter(any -> rules.objection(chain).isEmpty());
    } catch (SSLPeerUnverifiedException | CertificateException e) {
      return Optional.empty();
    }
  }
}
