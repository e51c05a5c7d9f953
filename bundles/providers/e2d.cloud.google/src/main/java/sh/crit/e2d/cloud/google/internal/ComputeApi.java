package sh.crit.e2d.cloud.google.internal;

import com.google.gson.Gson;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.PeerSearch;
import sh.crit.e2d.spi.http.HttpApi;
import sh.crit.e2d.spi.http.Proxies;
import sh.crit.e2d.spi.http.Reply;
import sh.crit.e2d.spi.http.TokenRequests;
import sh.crit.e2d.spi.http.Tokens;
import sh.crit.e2d.spi.http.Variables;

/** A client for the Compute Engine API. Each discovery provider has its own instance. */
final class ComputeApi implements AutoCloseable {
  private static final String OPERATION = "discovery.google";
  private static final String ENDPOINT = "CLOUDSDK_API_ENDPOINT_OVERRIDES_COMPUTE";
  private static final Gson GSON = new Gson();

  private static final Set<String> PARTIAL = Set.of("UNREACHABLE", "PARTIAL_SUCCESS");
  private static final Pattern ID = Pattern.compile("([\\w-]+)/([0-9]+)@(\\w[\\w.:-]*)");

  private final Map<String, String> environment;
  private final GoogleCredentials credentials;
  private final HttpApi http;
  private final Tokens tokens = new Tokens();

  /** The regions, qualified by project, in which discovery has found machines. */
  private final Set<String> regions = new HashSet<>();

  record Managed(List<Action> managedInstances) {
    Managed {
      managedInstances = managedInstances == null ? List.of() : List.copyOf(managedInstances);
    }
  }

  record Action(String id, String currentAction) {}

  /** A page of a list. */
  interface Listing {
    String kind();

    String nextPageToken();

    List<String> unreachables();

    Warning warning();
  }

  record Warning(String code) {}

  ComputeApi(Map<String, String> variables) {
    environment = Variables.set(variables);
    credentials = new GoogleCredentials(environment);
    http = new HttpApi(OPERATION, new Proxies(variables));
  }

  static PeerSearch search(DiscoveryProvider.Query query) {
    return new PeerSearch(query, OPERATION, "Compute Engine");
  }

  String project(PeerSearch search) throws E2dException {
    return credentials.project(TokenRequests.within(http, search.left()));
  }

  String ofMachine(PeerSearch search, String path, String remedy) throws E2dException {
    return credentials.ofMachine(TokenRequests.within(http, search.left()), path, remedy);
  }

  /** Reads all pages of a list. {@code path} must end in a query string. */
  <T extends Listing> List<T> pages(PeerSearch search, String method, String path, Class<T> type)
      throws E2dException {
    List<T> pages = new ArrayList<>();
    for (String next = ""; ; ) {
      T page = read(search, page(search, method, path + next), type);
      if (page.kind() == null) {
        throw search.failure(ErrorCode.UNREACHABLE, "sent an invalid list");
      }
      if (page.unreachables() != null && !page.unreachables().isEmpty()) {
        lacks(search, String.join(", ", page.unreachables()));
      } else if (page.warning() != null
          && PARTIAL.contains(String.valueOf(page.warning().code()))) {
        lacks(search, page.warning().code());
      }
      pages.add(page);
      if (page.nextPageToken() == null || page.nextPageToken().isEmpty()) {
        return pages;
      }
      next = "&pageToken=" + HttpApi.encoded(page.nextPageToken());
    }
  }

  /**
   * Requests a page with returnPartialSuccess, because one failing zone anywhere could otherwise
   * fail the whole list. Google's latest API specification lacks that parameter, so a rejected
   * request is retried without it.
   */
  private Reply page(PeerSearch search, String method, String path) throws E2dException {
    Reply reply = send(search, method, path + "&returnPartialSuccess=true", search.left());
    return reply.status() == 400 ? send(search, method, path, search.left()) : reply;
  }

  /** Marks the search as incomplete, because the instances of some zones could not be listed. */
  static void lacks(PeerSearch search, String which) throws E2dException {
    search.mayLack(
        search.failure(
            ErrorCode.UNREACHABLE,
            "cannot list the instances of all zones (" + Reply.line(which) + ")"));
  }

  /**
   * Reads an instance; empty if it does not exist. The request gets only half of the remaining
   * time, so that a hung zone leaves time for the others.
   */
  Optional<GoogleInstance> instance(PeerSearch search, String path) throws E2dException {
    Reply reply = send(search, "GET", path, search.left().dividedBy(2));
    return isNotFound(reply)
        ? Optional.empty()
        : Optional.of(read(search, reply, GoogleInstance.class));
  }

  /**
   * Whether Google itself reports "not found". A proxy may also return 404, but not with Google's
   * error body.
   */
  private static boolean isNotFound(Reply reply) {
    return reply.status() == 404
        && GoogleError.of(reply).filter(GoogleError::isNotFound).isPresent();
  }

  /**
   * Whether Google confirms that an instance does not exist. The instance is looked up by its
   * numeric ID, because it can be renamed and its name reused.
   */
  boolean denies(PeerSearch search, String project, String key) throws E2dException {
    String path = "projects/" + project + "/zones/" + key.replace("/", "/instances/");
    return key.matches("[\\w-]+/[0-9]+") && instance(search, path).isEmpty();
  }

  void noteRegion(CloudMachine machine) {
    if (machine.state() != State.GONE) {
      regions.add(region(machine.id()));
    }
  }

  static String number(String id) {
    return ID.matcher(id).replaceFirst("$2");
  }

  /** Turns {@code us-east1-b/42@project} into {@code us-east1-@project}. */
  private static String region(String id) {
    return id.replaceFirst("\\w+/[0-9]+", "");
  }

  /**
   * Returns the state of an instance, even if it does not match the discovery query. Empty if it
   * does not exist, or is outside the regions in which discovery has found machines. Fails if the
   * status is inconclusive, such as REPAIRING during an outage.
   */
  Optional<State> state(PeerSearch search, String id) throws E2dException {
    Matcher parts = ID.matcher(id);
    boolean elsewhere = !regions.isEmpty() && !regions.contains(region(id));
    if (elsewhere || !parts.matches()) {
      return Optional.empty();
    }
    Optional<GoogleInstance> found =
        instance(search, parts.replaceFirst("projects/$3/zones/$1/instances/$2"));
    if (found.filter(each -> each.state() == State.STOPPED && !each.isOff()).isPresent()) {
      throw search.failure(ErrorCode.UNREACHABLE, "cannot tell whether " + id + " is stopped");
    }
    return found.map(GoogleInstance::state);
  }

  /**
   * Returns the numeric IDs of the instances that a group is deleting. Only the group's first 500
   * instances are checked. The action RECREATING is not treated as a deletion, because Google also
   * reports it for the replacement instance.
   */
  Set<String> deleting(PeerSearch search, String group) throws E2dException {
    String manager = group.replace("/instanceGroups/", "/instanceGroupManagers/");
    Reply reply = send(search, "POST", manager + "/listManagedInstances", search.left());
    // Not an error: either the group is unmanaged, or a custom role grants only the permissions for
    // peer discovery.
    if (reply.status() == 404
        || (reply.status() == 403
            && GoogleError.of(reply).filter(GoogleError::isRateLimit).isEmpty())) {
      return Set.of();
    }
    return read(search, reply, Managed.class).managedInstances().stream()
        .filter(each -> "DELETING".equals(each.currentAction()))
        .map(Action::id)
        .collect(Collectors.toSet());
  }

  /**
   * Returns what Google has announced for this machine. The metadata server announces only
   * preemptions, not other deletions.
   */
  MachineNotice notice(PeerSearch search) throws E2dException {
    return switch (ofMachine(search, "instance/preempted", "a preemption would go unnoticed")) {
      case "TRUE" -> MachineNotice.INTERRUPTION;
      case "FALSE" -> MachineNotice.NONE;
      default -> throw search.failure(ErrorCode.UNREACHABLE, "sent invalid metadata");
    };
  }

  private Reply send(PeerSearch search, String method, String path, Duration deadline)
      throws E2dException {
    String api =
        HttpApi.endpoint(environment, ENDPOINT, "https://compute.googleapis.com/compute/v1");
    String token = tokens.valid(() -> credentials.issue(TokenRequests.within(http, search.left())));
    HttpRequest.Builder request =
        HttpApi.authorized(api + "/" + path, "the Google Cloud token", token);
    if (method.equals("POST")) {
      // Unlike listInstances, listManagedInstances takes no body.
      String body = path.endsWith("/listManagedInstances") ? "" : "{}";
      request
          .header("Content-Type", "application/json")
          .POST(HttpRequest.BodyPublishers.ofString(body));
    }
    Duration left = search.left();
    return http.ask(request.build(), deadline.compareTo(left) < 0 ? deadline : left);
  }

  private <T> T read(PeerSearch search, Reply reply, Class<T> type) throws E2dException {
    Optional<GoogleError> error = reply.ok() ? Optional.empty() : GoogleError.of(reply);
    if (reply.status() == 401) {
      tokens.forget();
    } else if (error.filter(GoogleError::isRateLimit).isPresent()) {
      throw search.failure(
          ErrorCode.REFUSED_FOR_NOW, "has received too many requests: " + error.get().line());
    }
    return search.read(
        reply,
        body -> GSON.fromJson(body, type),
        body -> error.map(GoogleError::line).orElse(null),
        "e2d needs roles/compute.viewer, and on a machine the scope cloud-platform");
  }

  @Override
  public void close() {
    http.close();
  }
}
