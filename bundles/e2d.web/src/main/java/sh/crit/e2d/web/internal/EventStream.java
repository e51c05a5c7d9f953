package sh.crit.e2d.web.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import sh.crit.e2d.web.internal.monitor.Viewers;

/** Streams the cluster's state to one open status page, as server-sent events. */
final class EventStream {
  /**
   * How long a stream lasts. It ends before {@link WebServer#MAX_ANSWER}, when the server would
   * abort the response. The browser then reconnects.
   */
  private static final Duration LIFE = WebServer.MAX_ANSWER.minusSeconds(10);

  /**
   * The heartbeat interval. From a heartbeat, the page learns the node's time and that the node is
   * alive. By sending it, the node detects whether the page is still open.
   */
  private static final Duration HEARTBEAT = Duration.ofSeconds(1);

  private EventStream() {}

  /**
   * Streams events, and blocks until the stream ends.
   *
   * @param names supplies the key name filter for each event, because the visitor's etcd roles may
   *     change during the stream
   */
  static void serve(HttpExchange exchange, Viewers viewers, Supplier<NameFilter> names)
      throws IOException {
    String type = "text/event-stream; charset=utf-8";
    if (exchange.getRequestMethod().equals("HEAD")) {
      new WebResponse(WebResponse.OK, type, "").send(exchange);
    } else if (!viewers.enter()) {
      WebResponse.text(
              WebResponse.UNAVAILABLE,
              Viewers.MAX + " pages are open on this node; use another node")
          .send(exchange);
    } else {
      try {
        exchange.getResponseHeaders().set("Content-Type", type);
        // Turn off proxy buffering, or nginx would delay the events.
        exchange.getResponseHeaders().set("X-Accel-Buffering", "no");
        exchange.sendResponseHeaders(WebResponse.OK, 0);
        write(exchange.getResponseBody(), viewers, names);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } finally {
        viewers.leave();
      }
    }
  }

  /**
   * Writes the events. JSON escapes the line breaks in its strings, so no text in the data can end
   * an event or inject one.
   */
  private static void write(OutputStream out, Viewers viewers, Supplier<NameFilter> names)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + LIFE.toNanos();
    String shown = "";
    out.write("retry: 100\n\n".getBytes(UTF_8));
    while (System.nanoTime() - end < 0) {
      Optional<String> next = viewers.next(shown, HEARTBEAT);
      shown = next.orElse(shown);
      // The time tells the page that its state is live, so it must not precede the first state.
      String time =
          shown.isEmpty() ? ":\n\n" : "event: time\ndata: " + System.currentTimeMillis() + "\n\n";
      out.write(
          (time + next.map(json -> "data: " + names.get().apply(json) + "\n\n").orElse(""))
              .getBytes(UTF_8));
      out.flush();
    }
  }
}
