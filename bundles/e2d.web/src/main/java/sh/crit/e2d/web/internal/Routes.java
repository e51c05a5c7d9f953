package sh.crit.e2d.web.internal;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.web.internal.monitor.Monitor;

/** Routes HTTP requests to their handlers. All paths are read-only. Thread-safe. */
final class Routes {
  private static final Logger LOG = LoggerFactory.getLogger(Routes.class);

  /**
   * The Content Security Policy. Its Trusted Types directives prevent scripts from turning strings
   * into markup.
   */
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none';"
          + " form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

  private static final List<String> DATA = List.of("/events", "/history", "/usage");

  private final MonitoringResponses answers;
  private final Monitor monitor;
  private final PageAccess access;
  private final UsageAnswers usage;

  Routes(MonitoringResponses answers, Monitor monitor, PageAccess access, UsageAnswers usage) {
    this.answers = answers;
    this.monitor = monitor;
    this.access = access;
    this.usage = usage;
  }

  /**
   * @param open whether health and metrics are served to everybody, and not only to clients that
   *     may see the status page
   */
  void serve(HttpExchange exchange, boolean open) throws IOException {
    try (exchange) {
      Headers headers = exchange.getResponseHeaders();
      headers.set("Cache-Control", "no-store");
      headers.set("Content-Security-Policy", POLICY);
      headers.set("X-Content-Type-Options", "nosniff");
      headers.set("Referrer-Policy", "no-referrer");
      headers.set("Cross-Origin-Resource-Policy", "same-origin");
      route(exchange, String.valueOf(exchange.getRequestURI().getPath()), open);
    } catch (RuntimeException | Error e) {
      LOG.error("could not answer a request for {}", exchange.getRequestURI().getRawPath(), e);
      throw e;
    }
  }

  private void route(HttpExchange exchange, String path, boolean open) throws IOException {
    boolean monitoring = MonitoringResponses.paths().contains(path);
    Optional<WebResponse> file = PageFiles.at(path);
    if (!monitoring && file.isEmpty() && !DATA.contains(path)) {
      WebResponse.text(
              404, "the available paths are /, " + String.join(", ", MonitoringResponses.paths()))
          .send(exchange);
      return;
    }
    if (!List.of("GET", "HEAD").contains(exchange.getRequestMethod())) {
      exchange.getResponseHeaders().set("Allow", "GET, HEAD");
      WebResponse.text(405, "only GET and HEAD are supported").send(exchange);
      return;
    }
    Optional<WebResponse> refusal = monitoring && open ? Optional.empty() : access.check(exchange);
    if (refusal.isPresent()) {
      refusal.get().send(exchange);
    } else if (monitoring) {
      access.names(exchange).apply(answers.of(path)).send(exchange);
    } else if (path.equals("/events")) {
      EventStream.serve(exchange, monitor.viewers(), () -> access.names(exchange));
    } else if (path.equals("/usage")) {
      usage
          .of(Objects.toString(exchange.getRequestURI().getRawQuery(), ""), access.names(exchange))
          .sendCompressed(exchange);
    } else {
      file.orElseGet(() -> history(access.names(exchange))).sendCompressed(exchange);
    }
  }

  private WebResponse history(NameFilter names) {
    return monitor
        .history()
        .map(json -> new WebResponse(WebResponse.OK, WebResponse.JSON, names.apply(json)))
        .orElseGet(() ->
            WebResponse.text(
                WebResponse.UNAVAILABLE, "the disk that holds the history does not respond"));
  }
}
