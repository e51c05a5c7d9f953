package sh.crit.e2d.web.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import sh.crit.e2d.web.internal.monitor.Viewers;

/** Streams the overviews to one open page as server-sent events. */
final class EventStream {
  /**
   * How long a stream lasts. The server aborts any response after {@link WebServer#MAX_ANSWER}; the
   * browser then reconnects.
   */
  private static final Duration LIFE = WebServer.MAX_ANSWER.minusSeconds(10);

  /**
   * The heartbeat interval. Heartbeats show the page that the node is alive and what its time is,
   * and show the node that the page is still open.
   */
  private static final Duration HEARTBEAT = Duration.ofSeconds(1);

  private EventStream() {}

  /** Blocks until the stream ends. The visitor's roles may change in the meantime. */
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
   * Writes the events. JSON has no line breaks within its strings, so no text can end an event or
   * begin one.
   */
  private static void write(OutputStream out, Viewers viewers, Supplier<NameFilter> names)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + LIFE.toNanos();
    String shown = "";
    out.write("retry: 100\n\n".getBytes(UTF_8));
    while (System.nanoTime() - end < 0) {
      Optional<String> next = viewers.next(shown, HEARTBEAT);
      shown = next.orElse(shown);
      String time = "event: time\ndata: " + System.currentTimeMillis() + "\n\n";
      out.write(
          (time + next.map(json -> "data: " + names.get().apply(json) + "\n\n").orElse(""))
              .getBytes(UTF_8));
      out.flush();
    }
  }
}
