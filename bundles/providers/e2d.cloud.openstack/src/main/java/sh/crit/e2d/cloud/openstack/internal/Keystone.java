package sh.crit.e2d.cloud.openstack.internal;

import com.google.gson.Gson;
import com.google.gson.annotations.SerializedName;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.http.HttpApi;
import sh.crit.e2d.spi.http.Reply;

/**
 * Logs in to Keystone v3, OpenStack's identity service, and caches the token and the service
 * catalog until shortly before the token expires. The settings are read at each login. Thread-safe:
 * if another thread is logging in, a caller waits briefly for it.
 */
final class Keystone {
  private static final Gson GSON = new Gson();
  private static final Duration MARGIN = Duration.ofMinutes(2);
  private static final long LOGIN_WAIT_SECONDS = 5;

  private final Map<String, String> environment;
  private final Lock loggingIn = new ReentrantLock();
  private volatile Session session;

  /** Sends a request. Lets the caller choose the deadline and whether to retry. */
  interface Sender {
    Reply send(HttpRequest request) throws E2dException;
  }

  /** The result of a login. Not a record, because a record's toString would show the token. */
  private static final class Session {
    final OpenStackSettings settings;
    final String token;
    final List<Service> catalog;
    final long endNanos;

    Session(OpenStackSettings settings, Reply reply) {
      Token body = GSON.fromJson(reply.body(), Issued.class).token();
      this.settings = settings;
      this.token = reply.header("X-Subject-Token").filter(t -> t.matches("[!-~]+")).orElseThrow();
      this.catalog = body.catalog() == null ? List.of() : List.copyOf(body.catalog());
      // Compute the token's lifetime from the server's timestamps, without using the local clock.
      Duration valid = Duration.between(Instant.parse(body.begin()), Instant.parse(body.end()));
      this.endNanos = System.nanoTime() + valid.minus(MARGIN).toNanos();
    }
  }

  record Issued(Token token) {}

  record Token(
      @SerializedName("issued_at") String begin,
      @SerializedName("expires_at") String end,
      List<Service> catalog) {}

  record Service(String type, List<Address> endpoints) {
    Service {
      endpoints = endpoints == null ? List.of() : List.copyOf(endpoints);
    }
  }

  record Address(@SerializedName("interface") String kind, String region, String url) {}

  Keystone(Map<String, String> environment) {
    this.environment = Map.copyOf(environment);
  }

  /**
   * Sends a request to a service, and retries once with a new token if the token is rejected.
   *
   * @param request sets the method and headers
   * @throws E2dException BAD_CONFIGURATION for settings that the operator must correct
   */
  Reply send(
      HttpApi http,
      Sender sender,
      String service,
      String path,
      Consumer<HttpRequest.Builder> request)
      throws E2dException {
    for (int attempt = 1; ; attempt++) {
      HttpRequest.Builder builder = request(http, sender, service, path);
      request.accept(builder);
      Reply reply = sender.send(builder.build());
      if (reply.status() == 401) {
        session = null;
      }
      if (reply.status() != 401 || attempt == 2) {
        return reply;
      }
    }
  }

  /**
   * Starts building a request with a valid token; {@code service} is a service type in the catalog.
   */
  HttpRequest.Builder request(HttpApi http, Sender sender, String service, String path)
      throws E2dException {
    boolean locked = !isValid(session) && awaitTurn();
    try {
      return withSession(http, sender, service, path);
    } finally {
      if (locked) {
        loggingIn.unlock();
      }
    }
  }

  /**
   * Acquires the login lock. Returns false if another thread's login hangs, or if this thread is
   * interrupted.
   */
  private boolean awaitTurn() {
    try {
      return loggingIn.tryLock(LOGIN_WAIT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static boolean isValid(Session session) {
    return session != null && session.endNanos - System.nanoTime() > 0;
  }

  private HttpRequest.Builder withSession(HttpApi http, Sender sender, String service, String path)
      throws E2dException {
    Session now = session;
    boolean valid = isValid(now);
    OpenStackSettings settings = valid ? now.settings : new OpenStackSettings(environment);
    if (settings.get("cacert").isPresent()) {
      http.trust(Path.of(settings.need("cacert")));
    }
    now = valid ? now : login(settings, sender);
    String url = endpoint(now, service);
    // Cache the session only after the endpoint was found, so that corrected settings take effect
    // at once.
    session = now;
    return HttpRequest.newBuilder(URI.create(url + path)).header("X-Auth-Token", now.token);
  }

  /** Logs in. Errors omit Keystone's own message, because it may quote the request. */
  private static Session login(OpenStackSettings settings, Sender sender) throws E2dException {
    String base = HttpApi.endpoint(Map.of(), "OS_AUTH_URL", settings.need("auth_url"));
    String url = base + (base.endsWith("/v3") ? "" : "/v3") + "/auth/tokens";
    Reply reply =
        sender.send(
            HttpRequest.newBuilder(URI.create(url))
                .header("Content-Type", "application/json")
                .POST(
                    HttpRequest.BodyPublishers.ofString(
                        GSON.toJson(Map.of("auth", auth(settings)))))
                .build());
    int status = reply.status();
    if (status == 401 || status == 403) {
      throw OpenStackSettings.wrong(
          url
              + " rejects the credentials ("
              + status
              + "); check secret, user, domain and project");
    }
    if (status >= 300 && status < 500 && status != 408 && status != 429) {
      throw OpenStackSettings.wrong(url + " refuses the login (" + status + "); see OS_AUTH_URL");
    }
    String none = url + " has sent no valid token (" + status + ")";
    return reply
        .read(body -> reply.ok() ? new Session(settings, reply) : null)
        .orElseThrow(() -> new E2dException(ErrorCode.UNREACHABLE, "openstack.login", url, none));
  }

  /**
   * Builds the body of a login request. With an application credential, no project scope is sent,
   * because the credential has its own scope.
   */
  private static Map<String, Object> auth(OpenStackSettings from) throws E2dException {
    Optional<String> secret = from.get("application_credential_secret");
    if (secret.isPresent()) {
      Map<String, Object> credential = new HashMap<>(Map.of("secret", secret.get()));
      Optional<String> name = from.get("application_credential_name");
      if (from.get("application_credential_id").isEmpty() && name.isPresent()) {
        credential.putAll(Map.of("name", name.get(), "user", user(from)));
      } else {
        credential.put("id", from.need("application_credential_id"));
      }
      return Map.of("identity", identity("application_credential", credential));
    }
    String password = from.need("password");
    Map<String, Object> user = new HashMap<>(user(from));
    user.put("password", password);
    Optional<String> id = from.get("project_id", "tenant_id");
    Map<String, Object> project =
        id.isPresent()
            ? Map.of("id", id.get())
            : Map.of(
                "name",
                from.need("project_name", "tenant_name"),
                "domain",
                domain(from, "project"));
    return Map.of(
        "identity",
        identity("password", Map.of("user", user)),
        "scope",
        Map.of("project", project));
  }

  private static Map<String, Object> identity(String method, Map<String, Object> proof) {
    return Map.of("methods", List.of(method), method, proof);
  }

  private static Map<String, Object> user(OpenStackSettings from) throws E2dException {
    return from.get("user_id").isPresent()
        ? Map.of("id", from.need("user_id"))
        : Map.of("name", from.need("username"), "domain", domain(from, "user"));
  }

  private static Map<String, String> domain(OpenStackSettings from, String of) {
    return Stream.of(of + "_domain_id", of + "_domain_name", "domain_id", "domain_name")
        .flatMap(
            key -> from.get(key).map(v -> Map.of(key.endsWith("_id") ? "id" : "name", v)).stream())
        .findFirst()
        .orElse(Map.of("id", from.get("default_domain").orElse("default")));
  }

  /**
   * Returns the endpoint of a service. Fails if several regions offer the service and none is
   * configured, because in a wrongly guessed region e2d would find no peers and no backups.
   */
  private static String endpoint(Session of, String type) throws E2dException {
    String own = type.replace('-', '_');
    Optional<String> given = of.settings.get(own + "_endpoint_override");
    if (given.isPresent()) {
      return HttpApi.endpoint(Map.of(), own + "_endpoint_override", given.get());
    }
    String kind = of.settings.get("interface", "endpoint_type").orElse("public").replace("URL", "");
    Optional<String> region = of.settings.get(own + "_region_name", "region_name");
    List<Address> all =
        of.catalog.stream()
            .filter(service -> type.equals(service.type()))
            .flatMap(service -> service.endpoints().stream())
            .filter(address -> kind.equals(address.kind()) && address.url() != null)
            .toList();
    List<Address> found =
        all.stream().filter(a -> region.isEmpty() || region.get().equals(a.region())).toList();
    if (found.stream().map(Address::region).distinct().count() != 1) {
      String regions = all.stream().map(Address::region).collect(Collectors.joining(", "));
      throw OpenStackSettings.wrong(
          all.isEmpty()
              ? "the catalog of this project has no " + kind + " endpoint of " + type
              : "set OS_REGION_NAME to a region that has " + type + ": " + Reply.line(regions));
    }
    return HttpApi.endpoint(Map.of(), "the catalog's endpoint of " + type, found.get(0).url());
  }
}
