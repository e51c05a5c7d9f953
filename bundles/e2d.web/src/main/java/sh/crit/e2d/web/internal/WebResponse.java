package sh.crit.e2d.web.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.GZIPOutputStream;
import sh.crit.e2d.common.json.Gsons;

/**
 * An HTTP response.
 *
 * @param code the status
 * @param type the media type
 * @param body never null; sent as UTF-8
 */
record WebResponse(int code, String type, String body) {

  /** The minimum body size for compression. Shorter bodies fit into one packet anyway. */
  private static final int COMPRESSED_FROM = 1200;

  static final int OK = 200;
  static final int UNAVAILABLE = 503;
  static final String JSON = "application/json; charset=utf-8";

  static WebResponse json(boolean ok, Object content) {
    return new WebResponse(ok ? OK : UNAVAILABLE, JSON, Gsons.UNESCAPED.toJson(content) + "\n");
  }

  static WebResponse text(int code, String line) {
    return new WebResponse(code, "text/plain; charset=utf-8", line + "\n");
  }

  void send(HttpExchange exchange) throws IOException {
    send(exchange, body.getBytes(UTF_8));
  }

  /** Sends the response, with gzip if the client accepts it. */
  void sendCompressed(HttpExchange exchange) throws IOException {
    String accepted = exchange.getRequestHeaders().getFirst("Accept-Encoding");
    if (body.length() < COMPRESSED_FROM
        || accepted == null
        || !accepted.matches(".*\\bgzip *(,.*)?")) {
      send(exchange);
      return;
    }
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream gzip = new GZIPOutputStream(packed)) {
      gzip.write(body.getBytes(UTF_8));
    }
    exchange.getResponseHeaders().set("Content-Encoding", "gzip");
    send(exchange, packed.toByteArray());
  }

  private void send(HttpExchange exchange, byte[] bytes) throws IOException {
    exchange.getResponseHeaders().set("Content-Type", type);
    boolean empty = exchange.getRequestMethod().equals("HEAD") || bytes.length == 0;
    exchange.sendResponseHeaders(code, empty ? -1 : bytes.length);
    if (!empty) {
      exchange.getResponseBody().write(bytes);
    }
  }
}
