package sh.crit.e2d.discovery.digitalocean.internal;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.http.HttpApi;
import sh.crit.e2d.spi.http.Proxies;
import sh.crit.e2d.spi.http.Reply;

/** A client that reads droplets from version 2 of DigitalOcean's API. */
final class DropletApi implements AutoCloseable {
  /** The environment variable that overrides the API server, as in DigitalOcean's own tools. */
  static final String API_URL = "DIGITALOCEAN_API_URL";

  private static final String DEFAULT_API = "https://api.digitalocean.com";

  /**
   * The environment variables that may hold the API token; the first that is set is used.
   * ACCESS_TOKEN is the one that release-1.0 of e2d's Go version reads.
   */
  private static final List<String> TOKENS =
      List.of(
          "E2D_DO_ACCESS_TOKEN", "DIGITALOCEAN_ACCESS_TOKEN", "DIGITALOCEAN_TOKEN", "ACCESS_TOKEN");

  private static final String OPERATION = "discovery.digitalocean";
  private static final int PER_PAGE = 200;
  private static final int MAX_PAGES = 500;

  private final Map<String, String> environment;
  private final HttpApi http;
  private final Gson gson = new Gson();

  /**
   * Creates the client.
   *
   * @param environment the environment variables; blank ones are treated as not set
   */
  DropletApi(Map<String, String> environment) {
    this.environment = new LinkedHashMap<>(environment);
    this.environment.values().removeIf(String::isBlank);
    this.http = new HttpApi(OPERATION, new Proxies(environment));
  }

  /** A page of the answer; fields that the API omits are null. */
  private record Page(List<Droplet> droplets, Links links, Meta meta) {
    boolean isLast() {
      return links == null || links.pages() == null || links.pages().next() == null;
    }

    int total() {
      return meta.total();
    }

    boolean isComplete() {
      return droplets != null
          && meta != null
          && meta.total() != null
          && droplets.stream().allMatch(d -> d != null && d.isComplete());
    }
  }

  private record Single(Droplet droplet) {}

  private record Meta(Integer total) {}

  private record Links(Pages pages) {}

  private record Pages(String next) {}

  private record Refused(String id, String message) {}

  /**
   * Returns all droplets with the tag, whatever their state. If the list changes between two pages,
   * a droplet can be skipped. The call therefore fails unless every page reports the same total,
   * and that many droplets are received.
   *
   * @param deadline the time limit for all pages together
   */
  Collection<Droplet> tagged(String tag, Duration deadline) throws E2dException {
    long endNanos = System.nanoTime() + deadline.toNanos();
    Map<Long, Droplet> all = new LinkedHashMap<>();
    Page first = page(tag, 1, deadline);
    Page page = first;
    for (int number = 2; number <= MAX_PAGES; number++) {
      page.droplets().forEach(droplet -> all.put(droplet.id(), droplet));
      if (page.isLast() && all.size() == first.total()) {
        return withTags(all.values());
      }
      if (page.isLast()) {
        throw unreachable("sent " + all.size() + " of " + first.total() + " droplets");
      }
      page = page(tag, number, Duration.ofNanos(endNanos - System.nanoTime()));
      if (page.total() != first.total()) {
        throw unreachable("changed its list of droplets while it was read");
      }
    }
    throw failure(ErrorCode.FAILED, "has more than " + MAX_PAGES + " pages of droplets");
  }

  /**
   * Returns the droplets, but fails if the API hides their tags from this token. They were found by
   * a tag, so missing tags prove that the API hides them.
   */
  private static Collection<Droplet> withTags(Collection<Droplet> found) throws E2dException {
    boolean hidden =
        found.stream().anyMatch(droplet -> droplet.tags() == null)
            || found.stream().allMatch(droplet -> droplet.tags().isEmpty());
    if (hidden && !found.isEmpty()) {
      throw failure(
          ErrorCode.BAD_CONFIGURATION,
          "hides the droplets' tags; the token needs the scope tag:read");
    }
    return found;
  }

  /** Whether the API reports that the account has no droplet with this numeric ID. */
  boolean denies(String number, Duration deadline) throws E2dException {
    return number.matches("[0-9]+") && droplet(number, deadline).isEmpty();
  }

  /**
   * Reads a droplet. Empty only if the API itself, and not a proxy, reports that it does not exist.
   */
  Optional<Droplet> droplet(String number, Duration deadline) throws E2dException {
    Reply reply = http.ask(request("/" + number), deadline);
    if (reply.status() == 404
        && reply
            .read(body -> "not_found".equals(gson.fromJson(body, Refused.class).id()))
            .orElse(false)) {
      return Optional.empty();
    }
    if (!reply.ok()) {
      throw refused(reply);
    }
    return Optional.of(
        reply
            .read(body -> gson.fromJson(body, Single.class).droplet())
            .filter(Droplet::isComplete)
            .orElseThrow(() -> unreachable("sent an invalid droplet")));
  }

  /**
   * Returns a value that stands for the account in machine IDs: the droplet's VPC, or else a short
   * hash of the token. The token may lack the permission to read the account itself.
   */
  String scope(Droplet droplet) throws E2dException {
    if (droplet.hasVpc()) {
      return droplet.vpc_uuid();
    }
    byte[] token = environment.get(tokenVariable()).strip().getBytes(StandardCharsets.UTF_8);
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(token), 0, 6);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  private Page page(String tag, int number, Duration deadline) throws E2dException {
    String query = "?per_page=" + PER_PAGE + "&page=" + number + "&tag_name=";
    Reply reply = http.ask(request(query + HttpApi.encoded(tag)), deadline);
    if (reply.status() != 200) {
      throw refused(reply);
    }
    try {
      Page page = gson.fromJson(reply.body(), Page.class);
      if (page != null && page.isComplete()) {
        return page;
      }
    } catch (JsonParseException e) {
      throw unreachable("sent an invalid list of droplets");
    }
    throw unreachable("sent an incomplete list of droplets");
  }

  private String tokenVariable() throws E2dException {
    return TOKENS.stream()
        .filter(environment::containsKey)
        .findFirst()
        .orElseThrow(() ->
            new E2dException(
                ErrorCode.BAD_CONFIGURATION,
                OPERATION,
                TOKENS.get(0),
                "digitalocean/tags needs a token that may read droplets; set one of "
                    + String.join(", ", TOKENS)));
  }

  private HttpRequest request(String rest) throws E2dException {
    String token = tokenVariable();
    URI url =
        URI.create(HttpApi.endpoint(environment, API_URL, DEFAULT_API))
            .resolve("/v2/droplets" + rest);
    return HttpApi.authorized(url.toString(), token, environment.get(token))
        .header("Accept", "application/json")
        .build();
  }

  private E2dException refused(Reply reply) {
    String message =
        reply
            .read(body -> gson.fromJson(body, Refused.class).message())
            .map(Reply::line)
            .orElse("");
    String said = " (" + reply.status() + (message.isEmpty() ? "" : ", " + message) + ")";
    return switch (reply.status()) {
      case 401 ->
          failure(
              ErrorCode.BAD_CONFIGURATION,
              "rejects the token" + said + "; set " + TOKENS.get(0) + " to a valid one");
      case 403 ->
          failure(
              ErrorCode.BAD_CONFIGURATION,
              "forbids the request"
                  + said
                  + "; the token needs the scopes droplet:read, tag:read and vpc:read");
      case 429 ->
          failure(
              ErrorCode.REFUSED_FOR_NOW,
              "has received too many requests" + said + retryTime(reply));
      default -> unreachable("failed" + said);
    };
  }

  private static String retryTime(Reply reply) {
    return reply
        .header("retry-after")
        .filter(DropletApi::isNumber)
        .map(seconds -> "; try again in " + seconds + " s")
        .or(() ->
            reply
                .header("ratelimit-reset")
                .filter(DropletApi::isNumber)
                .map(seconds -> Instant.ofEpochSecond(Long.parseLong(seconds)))
                .map(time -> "; try again at " + time))
        .orElse("");
  }

  private static boolean isNumber(String text) {
    return text.matches("[0-9]{1,10}");
  }

  private static E2dException unreachable(String what) {
    return failure(ErrorCode.UNREACHABLE, what);
  }

  private static E2dException failure(ErrorCode code, String what) {
    return new E2dException(code, OPERATION, "droplets", "DigitalOcean's API " + what);
  }

  @Override
  public void close() {
    http.close();
  }
}
