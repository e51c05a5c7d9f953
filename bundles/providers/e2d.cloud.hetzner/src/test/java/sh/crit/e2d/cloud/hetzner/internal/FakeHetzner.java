package sh.crit.e2d.cloud.hetzner.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The servers of one project, as the API serves them: by token, by label, in pages of 50, and
 * within the project's rate limit. Tokens have no scopes, and every token may read.
 */
final class FakeHetzner implements AutoCloseable {
  static final String TOKEN = "jEheVytlAoFl7F8MqUQ7jAo2hOXASztX";

  static final int HOURLY_LIMIT = 3_600;

  static {
    // Otherwise each small answer waits 40 ms for an acknowledgement.
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Gson gson = new GsonBuilder().serializeNulls().create();
  final List<Map<String, Object>> servers = new CopyOnWriteArrayList<>();
  final List<String> asked = new CopyOnWriteArrayList<>();

  /** Other than 200, or with a body: the answer to every question. */
  volatile int status = 200;

  volatile String body = "";
  volatile String notFound =
      "{\"error\":{\"code\":\"not_found\",\"message\":\"server not found\"}}";

  /** Changes the pagination of each page. */
  volatile Consumer<Map<String, Object>> paging = pagination -> {};

  /** Done before each answer. */
  volatile Runnable before = () -> {};

  /** The clock of the rate limit. */
  volatile LongSupplier nanos = System::nanoTime;

  /** The second at which the project has all its requests again. It regains one each second. */
  private long recovered = Long.MIN_VALUE;

  private int created;

  FakeHetzner() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext("/v1/servers", this::servers);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/v1";
  }

  /** A running server with both kinds of addresses, whose description may be changed. */
  Map<String, Object> add(String address, String label) {
    int id = 4711 + created++;
    Map<String, Object> made = new LinkedHashMap<>();
    made.put("id", id);
    made.put("location", Map.of("name", "fsn1", "network_zone", "eu-central"));
    made.put("name", "etcd-" + servers.size());
    made.put("status", "running");
    made.put("labels", Map.of(label.split("=", -1)[0], label.split("=", -1)[1]));
    String ip = "203.0.113." + (servers.size() % 250 + 1);
    made.put(
        "public_net",
        Map.of(
            "ipv4",
            Map.of("ip", ip, "blocked", false),
            "ipv6",
            Map.of("ip", "2001:db8:" + id + "::/64", "blocked", false),
            "floating_ips",
            List.of(),
            "firewalls",
            List.of()));
    made.put("private_net", List.of(net(4321, address)));
    servers.add(made);
    return made;
  }

  static Map<String, Object> net(long network, String ip) {
    return Map.of(
        "network", network, "ip", ip, "alias_ips", List.of(), "mac_address", "86:00:ff:2a:7d:e1");
  }

  /** Counts a request unless it exceeds the limit, and sets the headers that report the limit. */
  synchronized boolean admit(Headers reply) {
    long now = TimeUnit.NANOSECONDS.toSeconds(nanos.getAsLong());
    recovered = Math.max(recovered, now);
    boolean admitted = recovered - now < HOURLY_LIMIT;
    if (admitted) {
      recovered++;
    }
    reply.set("RateLimit-Limit", "" + HOURLY_LIMIT);
    reply.set("RateLimit-Remaining", "" + (HOURLY_LIMIT - (recovered - now)));
    reply.set("RateLimit-Reset", "" + (Instant.now().getEpochSecond() + recovered - now));
    return admitted;
  }

  private void servers(HttpExchange exchange) throws IOException {
    asked.add(exchange.getRequestURI().toString());
    before.run();
    String given = exchange.getRequestHeaders().getFirst("Authorization");
    if (!("Bearer " + TOKEN).equals(given)) {
      answer(
          exchange,
          401,
          "{\"error\":{\"code\":\"unauthorized\",\"message\":\"unable to authenticate\"}}");
    } else if (!admit(exchange.getResponseHeaders())) {
      answer(
          exchange,
          429,
          "{\"error\":{\"code\":\"rate_limit_exceeded\",\"message\":\"limit reached\"}}");
    } else if (status != 200 || !body.isEmpty()) {
      answer(exchange, status, body);
    } else if (exchange.getRequestURI().getQuery() == null) {
      String path = exchange.getRequestURI().getPath();
      Optional<Map<String, Object>> found =
          servers.stream().filter(each -> path.endsWith("/" + each.get("id"))).findFirst();
      answer(
          exchange,
          found.isPresent() ? 200 : 404,
          found.map(each -> gson.toJson(Map.of("server", each))).orElse(notFound));
    } else {
      answer(exchange, 200, gson.toJson(page(parameters(exchange))));
    }
  }

  private Map<String, Object> page(Map<String, String> wanted) {
    int size = Math.min(50, Integer.parseInt(wanted.getOrDefault("per_page", "25")));
    int number = Integer.parseInt(wanted.getOrDefault("page", "1"));
    String[] label = wanted.get("label_selector").split("=", -1);
    List<Map<String, Object>> found =
        servers.stream()
            .filter(s -> label[1].equals(((Map<?, ?>) s.get("labels")).get(label[0])))
            .toList();
    int last = Math.max(1, (found.size() + size - 1) / size);
    Map<String, Object> pagination = new LinkedHashMap<>();
    pagination.put("page", number);
    pagination.put("per_page", size);
    pagination.put("previous_page", number == 1 ? null : number - 1);
    pagination.put("next_page", number >= last ? null : number + 1);
    pagination.put("last_page", last);
    pagination.put("total_entries", found.size());
    paging.accept(pagination);
    int from = Math.min((number - 1) * size, found.size());
    int to = Math.min(number * size, found.size());
    return Map.of("servers", found.subList(from, to), "meta", Map.of("pagination", pagination));
  }

  private static Map<String, String> parameters(HttpExchange exchange) {
    return Arrays.stream(exchange.getRequestURI().getRawQuery().split("&", -1))
        .map(pair -> pair.split("=", 2))
        .collect(Collectors.toMap(p -> p[0], p -> URLDecoder.decode(p[1], UTF_8)));
  }

  private static void answer(HttpExchange exchange, int code, String text) throws IOException {
    byte[] bytes = text.getBytes(UTF_8);
    exchange.getResponseHeaders().add("Content-Type", "application/json");
    exchange.sendResponseHeaders(code, bytes.length == 0 ? -1 : bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
