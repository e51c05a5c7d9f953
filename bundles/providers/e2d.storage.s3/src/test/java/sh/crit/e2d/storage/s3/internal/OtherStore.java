package sh.crit.e2d.storage.s3.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A fake S3 server that differs from Amazon's in the documented ways of other stores. */
final class OtherStore implements AutoCloseable {
  private record Held(String latin1, String tag, String writer) {
    static Held of(byte[] bytes, String tag, String writer) {
      return new Held(new String(bytes, ISO_8859_1), tag, writer);
    }
  }

  private final HttpServer server;
  private final Map<String, Held> objects = new ConcurrentHashMap<>();
  private final Map<Integer, byte[]> parts = new TreeMap<>();
  private final AtomicInteger tags = new AtomicInteger();
  private String partsWriter = "";

  /** Like Cloudflare's R2: all parts but the last must have the same size. */
  volatile boolean wantsEqualParts;

  /** Like Backblaze: the operations that refuse conditions. */
  volatile Set<String> withoutConditions = Set.of();

  /** Whether conditions are silently ignored, like by older versions of Ceph. */
  volatile boolean ignoresConditions;

  /** Like Ceph: whether a condition holds only for a tag without its quotation marks. */
  volatile boolean wantsBareTags;

  /** Whether objects have no entity tags, like files that were put into a served directory. */
  volatile boolean untagged;

  /** The HTTP status for a list of uploads, 200 for success. */
  volatile int listing = 200;

  /** The XML for a listing or a setting of the bucket, by the parameters of the request. */
  volatile Function<Map<String, String>, String> bucket = query -> "<R/>";

  /** How often the completion of an upload will fail after the answer has begun. */
  final AtomicInteger late = new AtomicInteger();

  /** The required region in signatures; empty for any. */
  volatile String region = "";

  /** Another writer that writes right after the next write. */
  volatile String rival = "";

  /** The status by operation. */
  final List<String> answered = new CopyOnWriteArrayList<>();

  /** The names of all received headers. */
  final Set<String> headers = ConcurrentHashMap.newKeySet();

  OtherStore() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::serve);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private void serve(HttpExchange exchange) throws IOException {
    Headers sent = exchange.getRequestHeaders();
    sent.keySet().forEach(name -> headers.add(name.toLowerCase(Locale.ROOT)));
    byte[] body = exchange.getRequestBody().readAllBytes();
    String operation = operation(exchange);
    if (!region.isEmpty()
        && !String.valueOf(sent.getFirst("Authorization")).contains("/" + region + "/s3/")) {
      error(exchange, operation, 400, "AuthorizationHeaderMalformed");
    } else if (exchange.getRequestMethod().equals("PUT") && !sent.containsKey("Content-Length")) {
      error(exchange, operation, 411, "MissingContentLength");
    } else {
      answer(exchange, operation, body);
    }
    exchange.close();
  }

  private static String operation(HttpExchange exchange) {
    String query = String.valueOf(exchange.getRequestURI().getRawQuery());
    return switch (exchange.getRequestMethod()) {
      case "POST" -> query.startsWith("uploads") ? "Begin" : "CompleteMultipartUpload";
      case "PUT" -> query.contains("partNumber") ? "Part" : "PutObject";
      case "GET" ->
          exchange.getRequestURI().getPath().matches("/bucket/?") ? "GetBucket" : "GetObject";
      default -> exchange.getRequestMethod();
    };
  }

  private synchronized void answer(HttpExchange exchange, String operation, byte[] body)
      throws IOException {
    String key = exchange.getRequestURI().getPath();
    String writer = exchange.getRequestHeaders().getFirst("x-amz-meta-e2d-writer");
    switch (operation) {
      case "GetBucket" -> {
        if (listing == 200) {
          text(exchange, operation, 200, bucket.apply(query(exchange)));
        } else {
          error(exchange, operation, listing, listing == 403 ? "AccessDenied" : "NotImplemented");
        }
      }
      case "Begin" -> {
        partsWriter = writer;
        parts.clear();
        text(exchange, operation, 200, "<R><UploadId>one</UploadId></R>");
      }
      case "Part" -> {
        parts.put(Integer.valueOf(query(exchange).get("partNumber")), body);
        exchange.getResponseHeaders().add("ETag", "\"part\"");
        text(exchange, operation, 200, "");
      }
      case "CompleteMultipartUpload" -> complete(exchange, key);
      case "PutObject" -> put(exchange, operation, key, Held.of(body, tag(), writer));
      case "HEAD", "GetObject" -> read(exchange, operation, key);
      default -> text(exchange, operation, 204, "");
    }
  }

  private String tag() {
    return "\"" + tags.incrementAndGet() + "\"";
  }

  private static Map<String, String> query(HttpExchange exchange) {
    return Arrays.stream(exchange.getRequestURI().getQuery().split("&"))
        .map(pair -> pair.split("=", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[pair.length - 1]));
  }

  private void complete(HttpExchange exchange, String key) throws IOException {
    List<byte[]> all = List.copyOf(parts.values());
    long odd = all.stream().limit(all.size() - 1L).mapToInt(p -> p.length).distinct().count();
    if (wantsEqualParts && odd > 1) {
      error(exchange, "CompleteMultipartUpload", 400, "InvalidPart");
    } else if (late.getAndUpdate(n -> Math.max(0, n - 1)) > 0) {
      error(exchange, "CompleteMultipartUpload", 200, "InternalError");
    } else {
      ByteArrayOutputStream whole = new ByteArrayOutputStream();
      all.forEach(whole::writeBytes);
      put(
          exchange,
          "CompleteMultipartUpload",
          key,
          Held.of(whole.toByteArray(), tag(), partsWriter));
    }
  }

  private void put(HttpExchange exchange, String operation, String key, Held object)
      throws IOException {
    String match = exchange.getRequestHeaders().getFirst("If-Match");
    boolean absent = exchange.getRequestHeaders().containsKey("If-None-Match");
    Held before = objects.get(key);
    if ((match != null || absent) && withoutConditions.contains(operation)) {
      error(exchange, operation, 501, "NotImplemented");
      return;
    }
    boolean holds =
        (!absent || before == null)
            && (match == null
                || (before != null
                    && before.tag().equals(wantsBareTags ? '"' + match + '"' : match)));
    if (!holds && !ignoresConditions) {
      error(exchange, operation, 412, "PreconditionFailed");
      return;
    }
    objects.put(key, rival.isEmpty() ? object : new Held(object.latin1(), tag(), rival));
    rival = "";
    text(exchange, operation, 200, operation.equals("PutObject") ? "" : "<R><ETag>x</ETag></R>");
  }

  private void read(HttpExchange exchange, String operation, String key) throws IOException {
    Held found = objects.get(key);
    if (found == null) {
      error(exchange, operation, 404, "NoSuchKey");
      return;
    }
    Headers headers = exchange.getResponseHeaders();
    if (!untagged) {
      headers.add("ETag", found.tag());
    }
    headers.add("Last-Modified", "Wed, 01 Jan 2020 00:00:00 GMT");
    headers.add("x-amz-meta-e2d-writer", found.writer());
    send(exchange, operation, 200, found.latin1().getBytes(ISO_8859_1));
  }

  private void error(HttpExchange exchange, String operation, int status, String code)
      throws IOException {
    String named = region.isEmpty() ? "" : "<Region>" + region + "</Region>";
    text(exchange, operation, status, "<Error><Code>" + code + "</Code>" + named + "</Error>");
  }

  private void text(HttpExchange exchange, String operation, int status, String text)
      throws IOException {
    send(exchange, operation, status, text.getBytes(UTF_8));
  }

  private void send(HttpExchange exchange, String operation, int status, byte[] body)
      throws IOException {
    answered.add(operation + " " + status);
    if (exchange.getRequestMethod().equals("HEAD")) {
      exchange.getResponseHeaders().add("Content-Length", Integer.toString(body.length));
      exchange.sendResponseHeaders(status, -1);
    } else {
      exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
