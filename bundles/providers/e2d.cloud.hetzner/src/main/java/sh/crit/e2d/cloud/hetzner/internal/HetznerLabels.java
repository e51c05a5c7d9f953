package sh.crit.e2d.cloud.hetzner.internal;

import com.google.gson.Gson;
import com.google.gson.annotations.SerializedName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.MachineCensus;
import sh.crit.e2d.spi.discovery.PeerSearch;
import sh.crit.e2d.spi.http.HttpApi;
import sh.crit.e2d.spi.http.Reply;

/**
 * Discovers the private addresses of the servers in a Hetzner Cloud project that match a label
 * selector. In discovery.matches, {@code selector} is that selector, in the API's syntax. {@code
 * network} is the ID of the network to use if servers are in several, and {@code address: public}
 * uses public addresses, for servers without a private network.
 */
@Component(property = DiscoveryProvider.TYPE_PROPERTY + "=hetzner/labels")
public final class HetznerLabels implements DiscoveryProvider {
  static final String TOKEN = "HCLOUD_TOKEN";

  /** The variable that overrides the API endpoint, as in Hetzner's own tools. */
  static final String ENDPOINT = "HCLOUD_ENDPOINT";

  private static final String USUAL = "https://api.hetzner.cloud/v1";
  private static final String OPERATION = "discovery.hetzner";
  private static final Gson GSON = new Gson();
  private static final int PER_PAGE = 50;

  /**
   * The statuses of a server that is off. In any other status, such as migrating or unknown, a
   * server may be running with its data.
   */
  private static final Set<String> OFF = Set.of("off", "deleting");

  /**
   * How long to pause after hitting the rate limit. A project's request quota refills by one
   * request each second, and is shared with the project's other applications.
   */
  private static final Duration BACKOFF = Duration.ofSeconds(30);

  /**
   * How often a node that is waiting for peers repeats discovery. At this interval, the node's list
   * requests use 150 of the project's 3,600 requests an hour.
   */
  private static final Duration WAITING_INTERVAL = Duration.ofSeconds(24);

  private static final Duration LOOKUP_INTERVAL = Duration.ofMinutes(3);
  private static final Duration LIST_LIFE = Duration.ofSeconds(15);

  private final HttpApi http = new HttpApi(OPERATION);
  private final Map<String, String> environment;
  private final LongSupplier nanos;
  private final MachineCensus census;

  /** The network zones (Hetzner's regions) in which discovery has found machines. */
  private final Set<String> regions = new HashSet<>();

  private volatile long restsUntil;

  record Page(List<HetznerServer> servers, Meta meta) {
    Page {
      servers = List.copyOf(servers);
      Objects.requireNonNull(meta.pagination());
    }

    /**
     * Returns the number of the next page, or null if this is the last. If the API omits the total
     * number of entries, a full page is assumed to have a next page even if it links to none.
     */
    Integer next(int number) {
      Pagination at = meta.pagination();
      if (at.next() == null && at.total() == null && servers.size() >= PER_PAGE) {
        return number + 1;
      }
      return at.next();
    }
  }

  record Single(HetznerServer server) {
    Single {
      Objects.requireNonNull(server);
    }
  }

  record Meta(Pagination pagination) {}

  record Pagination(
      @SerializedName("next_page") Integer next, @SerializedName("total_entries") Integer total) {}

  record Refused(Reason error) {}

  record Reason(String code, String message) {}

  /** Uses the environment of this process. */
  @Activate
  public HetznerLabels() {
    this(System.getenv(), System::nanoTime);
  }

  HetznerLabels(Map<String, String> environment, LongSupplier nanos) {
    this.environment = Map.copyOf(environment);
    this.nanos = nanos;
    this.census =
        new MachineCensus(
            LIST_LIFE,
            LOOKUP_INTERVAL,
            nanos,
            this::list,
            (search, scope, key) -> denies(search, key));
    this.restsUntil = nanos.getAsLong();
  }

  @Deactivate
  void stop() {
    http.close();
  }

  @Override
  public Answer discover(Query query) throws E2dException {
    return census.discover(search(query));
  }

  @Override
  public Duration waitingInterval() {
    return WAITING_INTERVAL;
  }

  @Override
  public Optional<List<CloudMachine>> machines(Query query, Set<String> ids) throws E2dException {
    return Optional.of(census.machines(search(query), ids));
  }

  @Override
  public Optional<State> state(Query query, String id) throws E2dException {
    if (!id.matches("[0-9]+(@[0-9]+)?")) {
      return Optional.empty();
    }
    PeerSearch search = search(query);
    Optional<HetznerServer> found =
        server(search, id.split("@", -1)[0])
            .filter(server -> regions.isEmpty() || regions.contains(server.region()));
    if (found.filter(server -> server.status().equals("unknown")).isPresent()) {
      throw search.failure(ErrorCode.UNREACHABLE, "cannot tell whether " + id + " is stopped");
    }
    return found.map(HetznerServer::state);
  }

  private void list(PeerSearch search) throws E2dException {
    Optional<String> selector = search.match("selector");
    String address = search.match("address").orElse("private");
    Optional<String> network = search.match("network");
    if (selector.isEmpty()) {
      throw search.wrong("selector", "is missing; specify the labels of the servers: 'etcd=prod'");
    }
    if (!address.matches("private|public")) {
      throw search.wrong("address", "is '" + address + "'; it can be private or public");
    }
    if (!network.orElse("0").matches("[0-9]+")) {
      throw search.wrong("network", "must be the network's ID, as in 'hcloud network list'");
    }
    for (HetznerServer server : servers(selector.get(), search)) {
      Optional<String> host =
          address.equals("private") ? server.privateAddress(network) : server.publicAddress();
      regions.add(server.region());
      search.describe(server.machineId(), host, server.zone(), server.state());
      if (OFF.contains(server.status())) {
        search.leaveOut(server.label(), "its status is " + server.status());
      } else if (host.isEmpty()) {
        search.leaveOut(server.label(), "it has no " + address + " address");
      } else {
        search.add(host.get());
      }
    }
  }

  /**
   * Reads all pages. Fails if the list changed between two pages, because it may then lack a
   * server.
   */
  private List<HetznerServer> servers(String selector, PeerSearch search) throws E2dException {
    List<HetznerServer> all = new ArrayList<>();
    Set<Integer> totals = new HashSet<>();
    for (Integer number = 1; number != null; ) {
      Page page = page(selector, number, search);
      all.addAll(page.servers());
      Pagination at = page.meta().pagination();
      totals.add(at.total());
      Integer next = page.next(number);
      boolean hasAll = at.total() == null || at.total() == all.size();
      boolean fits = next == null ? hasAll : next == number + 1;
      boolean repeats = all.stream().map(HetznerServer::id).distinct().count() < all.size();
      if (totals.size() > 1 || !fits || repeats) {
        throw search.failure(ErrorCode.UNREACHABLE, "changed its list while it was read");
      }
      number = next;
    }
    return all;
  }

  private Page page(String selector, int number, PeerSearch search) throws E2dException {
    String path =
        "/servers?per_page=%s&sort=id:asc&page=%s&label_selector=%s"
            .formatted(PER_PAGE, number, HttpApi.encoded(selector));
    return read(search, get(search, path), Page.class);
  }

  private boolean denies(PeerSearch search, String number) throws E2dException {
    return number.matches("[0-9]+") && server(search, number).isEmpty();
  }

  /**
   * Reads a server. Empty only if the API itself, and not a proxy, reports that it does not exist.
   */
  private Optional<HetznerServer> server(PeerSearch search, String number) throws E2dException {
    Reply reply = get(search, "/servers/" + number);
    boolean denied =
        reply.status() == 404
            && reply
                .read(body -> "not_found".equals(GSON.fromJson(body, Refused.class).error().code()))
                .orElse(false);
    return denied ? Optional.empty() : Optional.of(read(search, reply, Single.class).server());
  }

  private Reply get(PeerSearch search, String path) throws E2dException {
    if (nanos.getAsLong() - restsUntil < 0) {
      String why =
          "has received too many requests, so e2d backs off for " + BACKOFF.toSeconds() + " s";
      throw search.failure(ErrorCode.REFUSED_FOR_NOW, why);
    }
    String url = HttpApi.endpoint(environment, ENDPOINT, USUAL) + path;
    Reply reply =
        http.ask(HttpApi.authorized(url, TOKEN, environment.get(TOKEN)).build(), search.left());
    if (reply.status() == 429) {
      restsUntil = nanos.getAsLong() + BACKOFF.toNanos();
    }
    return reply;
  }

  private static <T> T read(PeerSearch search, Reply reply, Class<T> type) throws E2dException {
    return search.read(
        reply, body -> GSON.fromJson(body, type), HetznerLabels::reason, "correct " + TOKEN);
  }

  private static String reason(String body) {
    Reason reason = GSON.fromJson(body, Refused.class).error();
    return reason.code() + ": " + reason.message();
  }

  private static PeerSearch search(Query query) {
    return new PeerSearch(query, OPERATION, "Hetzner Cloud");
  }
}
