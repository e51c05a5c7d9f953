package sh.crit.e2d.testkit.cloud;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The droplets of one account, served like the real API: filtered by a tag, in pages, and within
 * the scopes and the rate limits of each token.
 */
public final class FakeDigitalOcean implements AutoCloseable {
  public static final String TOKEN = "dop_v1_aGoodToken";

  public static final Set<String> SCOPES = Set.of("droplet:read", "tag:read", "vpc:read");
  public static final int HOURLY_LIMIT = 5_000;
  public static final int MINUTE_LIMIT = 250;

  static {
    // Otherwise each small answer waits 40 ms for an acknowledgement.
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  /** The valid tokens, each with its scopes. */
  public final Map<String, Set<String>> tokens = new ConcurrentHashMap<>(Map.of(TOKEN, SCOPES));

  /** The clock of the rate limits. */
  public volatile LongSupplier nanos = System::nanoTime;

  /** For each token, the seconds of its requests in the last hour. */
  private final Map<String, Deque<Long>> requests = new HashMap<>();

  private final HttpServer server;
  private final Gson gson = new GsonBuilder().serializeNulls().create();
  public final List<Map<String, Object>> droplets = new CopyOnWriteArrayList<>();
  public final List<String> asked = new CopyOnWriteArrayList<>();

  /** If not 200, or with a body, the answer to every request. */
  public volatile int status = 200;

  public volatile String body = "";

  /** The body of the answer about a droplet that does not exist. */
  public volatile String notFound = "{\"id\":\"not_found\",\"message\":\"It could not be found.\"}";

  private int created;

  /** Further headers of every answer. */
  public final Map<String, String> headers = new ConcurrentHashMap<>();

  /** Whether answers are truncated. */
  public volatile boolean cutOff;

  /** Actions that run after a page was sent, by its number from 1. */
  public volatile IntConsumer afterPage = number -> {};

  /** Starts the server on a free port of loopback. */
  public FakeDigitalOcean() throws IOException {
    this(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  /** Starts the server at this address. */
  public FakeDigitalOcean(InetSocketAddress address) throws IOException {
    server = HttpServer.create(address, 0);
    server.createContext("/v2/droplets", this::droplets);
    server.start();
  }

  /** Returns the address of the API. */
  public String url() {
    return "http://"
        + server.getAddress().getAddress().getHostAddress()
        + ":"
        + server.getAddress().getPort();
  }

  /**
   * Adds a droplet with public and private addresses; returns its description, which may be
   * changed. The API does not list the anchor address that a droplet has beside its public one.
   */
  public Map<String, Object> add(String address, String... tags) {
    List<Map<String, String>> v4 = new ArrayList<>();
    v4.add(network("203.0.113." + (created % 250 + 2), "255.255.255.0", "public"));
    v4.add(network(address, "255.255.240.0", "private"));
    Map<String, Object> droplet = new LinkedHashMap<>();
    droplet.put("id", 3164494 + created++);
    droplet.put("region", Map.of("slug", "nyc3"));
    droplet.put("name", "etcd-" + droplets.size());
    droplet.put("status", "active");
    droplet.put("tags", List.of(tags));
    droplet.put("networks", new LinkedHashMap<>(Map.of("v4", v4, "v6", List.of())));
    droplet.put("vpc_uuid", "760e09ef-dc84-11e8-981e-3cfdfeaae000");
    droplets.add(droplet);
    return droplet;
  }

  private static Map<String, String> network(String address, String mask, String type) {
    String gateway = address.replaceFirst("[0-9]+$", "1");
    return Map.of("ip_address", address, "netmask", mask, "gateway", gateway, "type", type);
  }

  /** Counts a request unless it exceeds a limit, and sets the headers that report the limits. */
  private boolean admit(String token, Headers reply) {
    long now = TimeUnit.NANOSECONDS.toSeconds(nanos.getAsLong());
    Deque<Long> hour = requests.computeIfAbsent(token, any -> new ArrayDeque<>());
    hour.removeIf(second -> now - second >= 3600);
    List<Long> minute = hour.stream().filter(second -> now - second < 60).toList();
    boolean admitted = hour.size() < HOURLY_LIMIT && minute.size() < MINUTE_LIMIT;
    if (admitted) {
      hour.add(now);
    } else if (minute.size() >= MINUTE_LIMIT) {
      reply.set("retry-after", "" + (minute.get(0) + 60 - now));
    }
    reply.set("ratelimit-limit", "" + HOURLY_LIMIT);
    reply.set("ratelimit-remaining", "" + (admitted ? HOURLY_LIMIT - hour.size() : 0));
    reply.set(
        "ratelimit-reset", "" + (Instant.now().getEpochSecond() + hour.getFirst() + 3600 - now));
    return admitted;
  }

  private static boolean permits(Set<String> scopes, HttpExchange exchange) {
    boolean filters = exchange.getRequestURI().toString().contains("tag_name=");
    return scopes.contains("droplet:read") && (!filters || scopes.contains("tag:read"));
  }

  private static Map<String, Object> visible(Map<String, Object> droplet, Set<String> scopes) {
    Map<String, Object> shown = new LinkedHashMap<>(droplet);
    if (!scopes.contains("tag:read")) {
      shown.put("tags", List.of());
    }
    if (!scopes.contains("vpc:read")) {
      shown.remove("vpc_uuid");
    }
    return shown;
  }

  private void droplets(HttpExchange exchange) throws IOException {
    asked.add(exchange.getRequestURI().toString());
    String header = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
    Set<String> scopes = header.startsWith("Bearer ") ? tokens.get(header.substring(7)) : null;
    if (scopes == null) {
      answer(exchange, 401, "{\"id\":\"unauthorized\",\"message\":\"Unable to authenticate you\"}");
    } else if (!admit(header, exchange.getResponseHeaders())) {
      answer(
          exchange, 429, "{\"id\":\"too_many_requests\",\"message\":\"API Rate limit exceeded.\"}");
    } else if (!permits(scopes, exchange)) {
      answer(
          exchange,
          403,
          "{\"id\":\"forbidden\",\"message\":\"You are not authorized to perform this operation\"}");
    } else if (status != 200 || !body.isEmpty()) {
      answer(exchange, status, body);
    } else if (exchange.getRequestURI().getQuery() == null) {
      String path = exchange.getRequestURI().getPath();
      Optional<Map<String, Object>> found =
          droplets.stream().filter(each -> path.endsWith("/" + each.get("id"))).findFirst();
      answer(
          exchange,
          found.isPresent() ? 200 : 404,
          found
              .map(each -> gson.toJson(Map.of("droplet", visible(each, scopes))))
              .orElse(notFound));
    } else {
      Map<String, String> wanted = parameters(exchange);
      answer(exchange, 200, gson.toJson(page(wanted, scopes)));
      afterPage.accept(Integer.parseInt(wanted.getOrDefault("page", "1")));
    }
  }

  private Map<String, Object> page(Map<String, String> wanted, Set<String> scopes) {
    int size = Integer.parseInt(wanted.getOrDefault("per_page", "20"));
    int number = Integer.parseInt(wanted.getOrDefault("page", "1"));
    List<Map<String, Object>> tagged =
        droplets.stream()
            .filter(d -> ((List<?>) d.get("tags")).contains(wanted.get("tag_name")))
            .map(d -> visible(d, scopes))
            .toList();
    int from = Math.min((number - 1) * size, tagged.size());
    int to = Math.min(number * size, tagged.size());
    Map<String, Object> pages = new LinkedHashMap<>();
    if (to < tagged.size()) {
      pages.put("next", "https://api.digitalocean.com/v2/droplets?page=" + (number + 1));
    }
    return Map.of(
        "droplets",
        tagged.subList(from, to),
        "links",
        pages.isEmpty() ? Map.of() : Map.of("pages", pages),
        "meta",
        Map.of("total", tagged.size()));
  }

  private static Map<String, String> parameters(HttpExchange exchange) {
    return Arrays.stream(exchange.getRequestURI().getRawQuery().split("&"))
        .map(pair -> pair.split("=", 2))
        .collect(Collectors.toMap(p -> p[0], p -> URLDecoder.decode(p[1], StandardCharsets.UTF_8)));
  }

  private void answer(HttpExchange exchange, int code, String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().add("Content-Type", "application/json; charset=utf-8");
    headers.forEach(exchange.getResponseHeaders()::set);
    exchange.sendResponseHeaders(code, bytes.length == 0 ? -1 : bytes.length);
    exchange.getResponseBody().write(bytes, 0, cutOff ? bytes.length / 2 : bytes.length);
    exchange.close();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
