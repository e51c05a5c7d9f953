package sh.crit.e2d.testkit.cloud;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import sh.crit.e2d.testkit.cloud.LocalApi.Asked;
import sh.crit.e2d.testkit.cloud.LocalApi.Told;

/** Keystone, Nova and Swift of one project, in one server. */
public final class FakeOpenStack implements AutoCloseable {
  /** The only password, and the secret of the only application credential. */
  public static final String SECRET = "0123456789";

  private static final String SWIFT = "/v1/AUTH_4711";
  private static final int PAGE = 120;

  /** The server. */
  public final LocalApi api;

  /** Its object store. */
  public final FakeSwift swift = new FakeSwift();

  /** The servers of the project. */
  public final List<Map<String, Object>> servers = new CopyOnWriteArrayList<>();

  /** The bodies of all logins. */
  public final List<String> logins = new CopyOnWriteArrayList<>();

  /** The tokens that are accepted. */
  public final Set<String> tokens = ConcurrentHashMap.newKeySet();

  /** The regions of the catalog; only the public endpoints of RegionOne answer. */
  public volatile List<String> regions = List.of("RegionOne");

  /** How long new tokens are valid. */
  public volatile Duration life = Duration.ofHours(1);

  /** Whether a cell with a server of the project does not answer. */
  public volatile boolean cellDown;

  /** Starts without TLS. */
  public FakeOpenStack() throws IOException {
    api = new LocalApi(this::answer);
  }

  /** Starts with this certificate. */
  public FakeOpenStack(Path cert, Path key) throws IOException, GeneralSecurityException {
    api = new LocalApi(InetAddress.getLoopbackAddress(), cert, key, this::answer);
  }

  /** Returns the variables of an application credential. */
  public Map<String, String> environment() {
    return Map.of(
        "OS_AUTH_URL",
        api.url() + "/identity",
        "OS_APPLICATION_CREDENTIAL_ID",
        "21dced0f",
        "OS_APPLICATION_CREDENTIAL_SECRET",
        SECRET);
  }

  /** Adds an active server; returns its description, which may be changed. */
  public Map<String, Object> add(String address, Map<String, String> metadata) {
    Map<String, Object> server = new ConcurrentHashMap<>();
    server.put("id", "id-" + servers.size());
    server.put("name", "etcd-" + servers.size());
    server.put("status", "ACTIVE");
    server.put("metadata", metadata);
    List<?> all =
        List.of(
            address("fd00::" + servers.size(), "fixed"),
            address("203.0.113.9", "floating"),
            address(address, "fixed"));
    server.put("addresses", Map.of("private", all));
    servers.add(server);
    return server;
  }

  /** An address as Nova describes it. */
  public static Map<String, Object> address(String address, String type) {
    return Map.of(
        "addr", address, "version", address.contains(":") ? 6 : 4, "OS-EXT-IPS:type", type);
  }

  private Told answer(Asked request) {
    if (request.path.equals("/identity/v3/auth/tokens")) {
      return login(new String(request.body, UTF_8));
    }
    boolean nova = request.path.startsWith("/v2.1/servers/");
    if (!nova && !request.path.startsWith(SWIFT + "/")) {
      return Told.of(404, "Not Found");
    }
    if (!tokens.contains(request.header("X-Auth-Token"))) {
      return unauthorized();
    }
    return nova ? servers(request) : swift.answer(request, request.path.substring(SWIFT.length()));
  }

  private static Told unauthorized() {
    String message = "The request you have made requires authentication.";
    return Told.of(401, Map.of("error", Map.of("code", 401, "message", message)));
  }

  private Told login(String body) {
    logins.add(body);
    if (!body.contains('"' + SECRET + '"')) {
      return unauthorized();
    }
    String token = "gAAAAAB" + UUID.randomUUID();
    tokens.add(token);
    // Its clock is wrong, which must not matter.
    Instant now = Instant.parse("2015-11-06T15:32:17.893769Z");
    List<?> catalog = List.of(service("compute", "/v2.1"), service("object-store", SWIFT));
    Object issued =
        Map.of("issued_at", "" + now, "expires_at", "" + now.plus(life), "catalog", catalog);
    return Told.of(201, Map.of("token", issued)).with("X-Subject-Token", token);
  }

  private Map<String, Object> service(String type, String path) {
    List<Object> endpoints = new ArrayList<>();
    for (String region : regions) {
      for (String kind : List.of("admin", "internal", "public")) {
        boolean real = region.equals("RegionOne") && kind.equals("public");
        String url = api.url() + (real ? "" : "/" + region + "/" + kind) + path;
        endpoints.add(Map.of("interface", kind, "region", region, "url", url));
      }
    }
    return Map.of("type", type, "endpoints", endpoints);
  }

  private Told servers(Asked request) {
    if (!request.path.endsWith("/detail")) {
      return servers.stream()
          .filter(server -> request.path.endsWith("/" + server.get("id")))
          .findFirst()
          .map(server -> Told.of(200, Map.of("server", server)))
          .orElseGet(() -> Told.of(404, Map.of("itemNotFound", Map.of("message", "not found"))));
    }
    List<Map<String, Object>> all = new ArrayList<>(servers);
    String marker = request.query.get("marker");
    int from = marker == null ? 0 : all.stream().map(s -> s.get("id")).toList().indexOf(marker) + 1;
    if (marker != null && from == 0) {
      return Told.of(
          400, Map.of("badRequest", Map.of("message", "marker [" + marker + "] not found")));
    }
    boolean partial = request.header("OpenStack-API-Version").equals("compute 2.69");
    if (cellDown && partial && request.query.isEmpty()) {
      all.add(0, Map.of("id", "id-down", "status", "UNKNOWN"));
    }
    List<?> page = all.subList(from, Math.min(all.size(), from + PAGE));
    Object next = List.of(Map.of("rel", "next", "href", api.url() + "/elsewhere"));
    return Told.of(
        200,
        page.size() < PAGE
            ? Map.of("servers", page)
            : Map.of("servers", page, "servers_links", next));
  }

  @Override
  public void close() {
    api.close();
  }
}
