package sh.crit.e2d.cloud.openstack.internal;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.annotations.SerializedName;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
 * Discovers the fixed IP addresses of a project's servers whose metadata contains all entries of
 * discovery.matches. The key {@code network} is an exception: it specifies the network to use if
 * servers are in several.
 */
@Component(property = DiscoveryProvider.TYPE_PROPERTY + "=openstack/metadata")
public final class NovaMetadata implements DiscoveryProvider {
  private static final String OPERATION = "discovery.openstack";
  private static final String NETWORK = "network";
  private static final String REMEDY = "the user needs the role reader in the project";
  private static final Gson GSON = new Gson();

  /**
   * The statuses of a server that is off. In any other status, such as MIGRATING or ERROR, a server
   * may be running with its data.
   */
  private static final Set<String> OFF =
      Set.of("SHUTOFF", "SHELVED", "SHELVED_OFFLOADED", "SOFT_DELETED", "DELETED");

  /** How long the server list is cached. Each listing fetches all servers of the project. */
  private static final Duration LIST_LIFE = Duration.ofSeconds(15);

  private final HttpApi http = new HttpApi(OPERATION);
  private final Keystone keystone;

  /** Never reports a server as gone, because a deleted server may still run, or be restored. */
  private final MachineCensus census =
      new MachineCensus(LIST_LIFE, System::nanoTime, this::list, (search, scope, key) -> false);

  record Page(List<Server> servers, @SerializedName("servers_links") List<Link> links) {
    Page {
      servers = List.copyOf(servers);
      links = links == null ? List.of() : List.copyOf(links);
    }
  }

  record Single(Server server) {}

  record Link(String rel) {}

  record Server(
      String id,
      String name,
      String status,
      @SerializedName("OS-EXT-AZ:availability_zone") String zone,
      @SerializedName("OS-EXT-STS:task_state") String task,
      Map<String, String> metadata,
      Map<String, List<Address>> addresses) {
    Server {
      Objects.requireNonNull(id);
      Objects.requireNonNull(status);
      addresses = addresses == null ? Map.of() : addresses;
    }

    State state() {
      if ("deleting".equals(task)) {
        return State.TERMINATING;
      }
      return switch (status) {
        case "BUILD", "REBOOT", "HARD_REBOOT" -> State.STARTING;
        case "ACTIVE", "MIGRATING", "PASSWORD", "VERIFY_RESIZE" -> State.RUNNING;
        default -> State.STOPPED;
      };
    }
  }

  record Address(String addr, int version, @SerializedName("OS-EXT-IPS:type") String type) {}

  /** Uses the environment of this process. */
  @Activate
  public NovaMetadata() {
    this(System.getenv());
  }

  NovaMetadata(Map<String, String> environment) {
    this.keystone = new Keystone(environment);
  }

  @Deactivate
  void stop() {
    http.close();
  }

  @Override
  public Answer discover(Query query) throws E2dException {
    PeerSearch search = new PeerSearch(query, OPERATION, "Nova");
    list(search);
    return search.complete();
  }

  @Override
  public Optional<List<CloudMachine>> machines(Query query, Set<String> ids) throws E2dException {
    return Optional.of(census.machines(new PeerSearch(query, OPERATION, "Nova"), ids));
  }

  @Override
  public Optional<State> state(Query query, String id) throws E2dException {
    if (!id.matches("[\\w-]+")) {
      return Optional.empty();
    }
    PeerSearch search = new PeerSearch(query, OPERATION, "Nova");
    Reply reply = get("/servers/" + id, "2.1", search);
    if (reply.status() == 404
        && reply
            .read(body -> GSON.fromJson(body, JsonObject.class).get("itemNotFound"))
            .isPresent()) {
      return Optional.empty();
    }
    Server server =
        search.read(
            reply,
            body -> GSON.fromJson(body, Single.class).server(),
            NovaMetadata::reason,
            REMEDY);
    return switch (server.status()) {
      case "DELETED", "SOFT_DELETED" -> Optional.empty();
      case "ERROR", "UNKNOWN" ->
          throw search.failure(ErrorCode.UNREACHABLE, "cannot tell whether " + id + " is stopped");
      default -> Optional.of(server.state());
    };
  }

  private void list(PeerSearch search) throws E2dException {
    Map<String, String> wanted = new HashMap<>(search.matches());
    wanted.remove(NETWORK);
    if (wanted.isEmpty()) {
      throw search.wrong(NETWORK, "is not enough; add metadata, such as 'cluster: etcd-prod'");
    }
    for (String marker = ""; marker != null; ) {
      Page page = page(marker, search);
      marker = null;
      boolean more = page.links().stream().anyMatch(link -> "next".equals(link.rel()));
      for (Server server : page.servers()) {
        if (server.metadata() == null) {
          String why = "cannot describe server " + Reply.line(server.id()) + ": its cell is down";
          search.mayLack(search.failure(ErrorCode.UNREACHABLE, why));
          continue;
        }
        if (server.metadata().entrySet().containsAll(wanted.entrySet())) {
          take(server, search);
        }
        marker = more ? server.id() : null;
      }
      if (more && marker == null) {
        search.mayLack(search.failure(ErrorCode.UNREACHABLE, "sent an incomplete list of servers"));
      }
    }
  }

  /**
   * Reads a page of the unfiltered server list. Nova silently omits the servers of a cell that is
   * down, unless the request uses API version 2.69 and has no parameters. Nova cannot filter by
   * metadata for ordinary users anyway.
   */
  private Page page(String marker, PeerSearch search) throws E2dException {
    String path =
        "/servers/detail" + (marker.isEmpty() ? "" : "?marker=" + HttpApi.encoded(marker));
    Reply reply = get(path, "2.69", search);
    if (reply.status() == 406) {
      reply = get(path, "2.1", search);
    }
    if (reply.status() == 400 && !marker.isEmpty()) {
      throw search.failure(ErrorCode.UNREACHABLE, "changed its list while it was read");
    }
    return search.read(
        reply, body -> GSON.fromJson(body, Page.class), NovaMetadata::reason, REMEDY);
  }

  private Reply get(String path, String version, PeerSearch search) throws E2dException {
    return keystone.send(
        http,
        request -> http.ask(request, search.left()),
        "compute",
        path,
        request ->
            request
                .header("Accept", "application/json")
                .header("OpenStack-API-Version", "compute " + version));
  }

  /**
   * Extracts the message from a Nova error response, whose only top-level key is the kind of error,
   * such as {@code forbidden}.
   */
  private static String reason(String body) {
    JsonElement fault = GSON.fromJson(body, JsonObject.class).asMap().values().iterator().next();
    return fault.getAsJsonObject().get("message").getAsString();
  }

  private static void take(Server server, PeerSearch search) throws E2dException {
    Optional<String> network = search.match(NETWORK);
    Optional<String> host =
        server.addresses().entrySet().stream()
            .filter(each -> network.isEmpty() || network.get().equals(each.getKey()))
            .flatMap(each -> each.getValue().stream())
            .filter(address -> !"floating".equals(address.type()))
            .min(Comparator.comparingInt(Address::version))
            .map(Address::addr);
    search.describe(server.id(), host, server.zone(), server.state());
    String label = "server " + server.name() + " (" + server.id() + ")";
    if (OFF.contains(server.status())) {
      search.leaveOut(label, "its status is " + server.status());
    } else if (host.isEmpty()) {
      search.leaveOut(label, "it has no fixed address" + network.map(n -> " in " + n).orElse(""));
    } else {
      search.add(host.get());
    }
  }
}
