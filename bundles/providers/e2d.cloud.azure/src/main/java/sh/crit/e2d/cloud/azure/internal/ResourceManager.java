package sh.crit.e2d.cloud.azure.internal;

import com.google.gson.Gson;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.PeerSearch;
import sh.crit.e2d.spi.http.HttpApi;
import sh.crit.e2d.spi.http.Proxies;
import sh.crit.e2d.spi.http.Reply;
import sh.crit.e2d.spi.http.TokenRequests;
import sh.crit.e2d.spi.http.Tokens;
import sh.crit.e2d.spi.http.Variables;

/** A client for Azure Resource Manager. Each discovery provider has its own instance. */
final class ResourceManager implements AutoCloseable {
  private static final String OPERATION = "discovery.azure";
  private static final String ENDPOINT = "AZURE_RESOURCE_MANAGER_ENDPOINT";
  private static final Gson GSON = new Gson();
  private static final Pattern MACHINE =
      Pattern.compile(
          "(virtualmachinescalesets/\\w[\\w.-]*/virtualmachines/\\w[\\w.-]*)/([\\w-]+)");

  /** Matches e2d's ID for a machine, which has the form PATH/VM_ID@RESOURCE_GROUP_PATH. */
  private static final Pattern ID =
      Pattern.compile(
          "((?:virtualmachinescalesets/\\w[\\w.-]*/)?virtualmachines/\\w[\\w.-]*)/[\\w-]+"
              + "@(/subscriptions/[\\w-]+/resourcegroups/[^/]*[^/.])");

  /**
   * How long a list of machines is cached. Each minute, Azure allows 300 such list requests per
   * subscription, and 12 reads per resource.
   */
  static final Duration LIST_LIFE = Duration.ofSeconds(15);

  private final Map<String, String> environment;
  private final AzureIdentity identity;
  private final HttpApi http;
  private final ScheduledEvents events;
  private final Tokens tokens = new Tokens();

  /** The regions, qualified by subscription, in which discovery has found machines. */
  private final Set<String> regions = new HashSet<>();

  /** This machine, as the metadata service describes it. */
  record Own(String subscriptionId, String resourceGroupName, String vmScaleSetName) {
    Own {
      Objects.requireNonNull(subscriptionId, "subscriptionId");
      Objects.requireNonNull(resourceGroupName, "resourceGroupName");
    }
  }

  record Resources(List<AzureResource> value, String nextLink) {
    Resources {
      value = List.copyOf(value);
    }
  }

  private record Refused(Refused error, String code, String message) {}

  ResourceManager(Map<String, String> variables) {
    environment = Variables.set(variables);
    identity = new AzureIdentity(environment);
    http = new HttpApi(OPERATION, new Proxies(variables));
    events = new ScheduledEvents(identity, http);
  }

  ScheduledEvents events() {
    return events;
  }

  static PeerSearch search(DiscoveryProvider.Query query) {
    return new PeerSearch(query, OPERATION, "Azure");
  }

  Own own(PeerSearch search, String wanted) throws E2dException {
    TokenRequests requests = AzureIdentity.ofMetadata(TokenRequests.within(http, search.left()));
    return requests.send(
        "set discovery.matches." + wanted + ", because Azure's instance metadata is unavailable",
        identity.metadata(requests, "instance/compute?api-version=2021-02-01"),
        body -> GSON.fromJson(body, Own.class));
  }

  /**
   * Returns the path of the resource group that discovery.matches specifies, or else of this
   * machine's group.
   */
  String group(PeerSearch search) throws E2dException {
    String subscription =
        search.match("subscription").orElse(environment.get("AZURE_SUBSCRIPTION_ID"));
    String group = search.match("resourceGroup").orElse(null);
    if (subscription == null || group == null) {
      Own own = own(search, group == null ? "resourceGroup" : "subscription");
      subscription = Objects.requireNonNullElse(subscription, own.subscriptionId());
      group = Objects.requireNonNullElse(group, own.resourceGroupName());
    }
    return "/subscriptions/" + subscription + "/resourceGroups/" + group;
  }

  /** Reads a resource. The caller must URL-encode the query, but not the path. */
  AzureResource get(PeerSearch search, String path, String query) throws E2dException {
    return read(search, send(search, encoded(path) + query), AzureResource.class);
  }

  /** Like {@link #get}, but empty if Azure reports that the resource does not exist. */
  Optional<AzureResource> find(PeerSearch search, String path, String query) throws E2dException {
    Reply reply = send(search, encoded(path) + query);
    if (isNotFound(reply)) {
      return Optional.empty();
    }
    return Optional.of(read(search, reply, AzureResource.class));
  }

  /**
   * Whether Azure confirms that a machine of a uniform scale set is gone: its path refers to no
   * machine, or to a different one. Returns false for other kinds of machines, and if the whole
   * scale set is missing, because these may have been moved to another resource group.
   */
  boolean denies(PeerSearch search, String group, String key) throws E2dException {
    Matcher machine = MACHINE.matcher(key);
    if (!machine.matches()) {
      return false;
    }
    String path = group + AzureResource.PROVIDER + machine.group(1);
    Reply reply = send(search, encoded(path) + AzureMachines.COMPUTE);
    if (reply.status() == 404) {
      return errorCode(reply).equals("NotFound");
    }
    String present = read(search, reply, AzureResource.class).properties().vmId();
    return present != null && !present.equalsIgnoreCase(machine.group(2));
  }

  private static boolean isNotFound(Reply reply) {
    return reply.status() == 404 && errorCode(reply).endsWith("NotFound");
  }

  private static String errorCode(Reply reply) {
    return reply.read(body -> GSON.fromJson(body, Refused.class).error().code()).orElse("");
  }

  void noteRegion(AzureResource machine) {
    regions.add(machine.region());
  }

  /**
   * Returns the state of a machine, even if it does not match the discovery query. Empty if the
   * machine does not exist, is in a standby pool, has been replaced by another with the same path,
   * or is outside the regions in which discovery has found machines.
   */
  Optional<State> state(PeerSearch search, String id) throws E2dException {
    Matcher parts = ID.matcher(id);
    if (!parts.matches()) {
      return Optional.empty();
    }
    String path = parts.group(2) + AzureResource.PROVIDER + parts.group(1);
    Optional<AzureResource> found = find(search, path, AzureMachines.WITH_STATE);
    if (found.isEmpty() || found.get().isPooled()) {
      return Optional.empty();
    }
    AzureResource machine = found.get();
    boolean elsewhere = !regions.isEmpty() && !regions.contains(machine.region());
    if (elsewhere || !machine.machineId().equals(id)) {
      return Optional.empty();
    }
    if (!machine.hasKnownState()) {
      throw search.failure(ErrorCode.UNREACHABLE, "cannot tell whether " + id + " is stopped");
    }
    return Optional.of(machine.state());
  }

  /** Reads all pages of a list. */
  List<AzureResource> list(PeerSearch search, String path, String query) throws E2dException {
    return pages(search, send(search, encoded(path) + query));
  }

  /** Lists the network interfaces of a uniform scale set. Azure returns 404 if it has none. */
  List<AzureResource> interfacesOf(PeerSearch search, AzureResource set) throws E2dException {
    Reply first =
        send(search, encoded(set.id()) + "/networkInterfaces" + AzureMachines.UNIFORM_NETWORK);
    return isNotFound(first) ? List.of() : pages(search, first);
  }

  private List<AzureResource> pages(PeerSearch search, Reply first) throws E2dException {
    Resources page = read(search, first, Resources.class);
    List<AzureResource> all = new ArrayList<>(page.value());
    while (page.nextLink() != null && !page.nextLink().isEmpty()) {
      // Drop the link's host, so that the token is never sent to another host. Also encode spaces,
      // which Azure leaves unencoded in the filters of its links.
      String next = page.nextLink().replaceFirst("^https?://[^/]*", "").replace(" ", "%20");
      page = read(search, send(search, next), Resources.class);
      all.addAll(page.value());
    }
    return all;
  }

  private static String encoded(String path) {
    return HttpApi.encoded(path).replace("%2F", "/");
  }

  private Reply send(PeerSearch search, String target) throws E2dException {
    if (!target.replaceAll("%\\p{XDigit}{2}", "").matches("/[\\w.~!$&'()*+,;=:@/?-]*")) {
      throw search.failure(ErrorCode.UNREACHABLE, "sent an invalid link");
    }
    String api = HttpApi.endpoint(environment, ENDPOINT, "https://management.azure.com");
    String authority = AzureIdentity.authorityOf(URI.create(api).getHost());
    String token =
        tokens.valid(
            () -> identity.issue(TokenRequests.within(http, search.left()), api, authority));
    Reply reply =
        http.ask(HttpApi.authorized(api + target, "the Azure token", token).build(), search.left());
    if (reply.status() == 401) {
      tokens.forget();
    }
    return reply;
  }

  private static <T> T read(PeerSearch search, Reply reply, Class<T> type) throws E2dException {
    return search.read(
        reply,
        body -> GSON.fromJson(body, type),
        body -> GSON.fromJson(body, Refused.class).error().message(),
        "e2d needs the role Reader for the resource group");
  }

  @Override
  public void close() {
    http.close();
  }
}
