package sh.crit.e2d.cloud.google.internal;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.MachineCensus;
import sh.crit.e2d.spi.discovery.PeerSearch;
import sh.crit.e2d.spi.http.HttpApi;

/**
 * Discovers the instances of a zonal or regional instance group. If no name is configured, the
 * group that this instance belongs to is used.
 */
@Component(property = DiscoveryProvider.TYPE_PROPERTY + "=gcp/instance-group")
public final class GoogleInstanceGroup implements DiscoveryProvider {
  private static final Pattern MANAGER =
      Pattern.compile(
          "projects/([\\w.:-]+)/((?:zones|regions)/[\\w-]+)/instanceGroupManagers/([\\w-]+)");
  private static final Pattern INSTANCE =
      Pattern.compile("projects/[\\w.:-]+/zones/([\\w-]+)/instances/([\\w-]+)$");

  /**
   * How often a node that is waiting for peers repeats discovery. Listing a group takes one request
   * for each instance, and a project is allowed 1,500 such requests a minute.
   */
  private static final Duration WAITING_INTERVAL = Duration.ofSeconds(10);

  private static final Duration LIST_LIFE = Duration.ofSeconds(4);

  private final ComputeApi api;
  private final MachineCensus census;

  record Members(
      String kind,
      List<Map<String, Object>> items,
      List<String> unreachables,
      ComputeApi.Warning warning,
      String nextPageToken)
      implements ComputeApi.Listing {
    Members {
      items = items == null ? List.of() : List.copyOf(items);
    }
  }

  /** Uses the environment of this process. */
  @Activate
  public GoogleInstanceGroup() {
    this(System.getenv());
  }

  GoogleInstanceGroup(Map<String, String> environment) {
    this(environment, System::nanoTime);
  }

  GoogleInstanceGroup(Map<String, String> environment, LongSupplier nanos) {
    api = new ComputeApi(environment);
    census = new MachineCensus(LIST_LIFE, nanos, this::list, api::denies);
  }

  @Deactivate
  void close() {
    api.close();
  }

  @Override
  public Answer discover(Query query) throws E2dException {
    return census.discover(ComputeApi.search(query));
  }

  @Override
  public Duration waitingInterval() {
    return WAITING_INTERVAL;
  }

  @Override
  public Optional<List<CloudMachine>> machines(Query query, Set<String> ids) throws E2dException {
    PeerSearch search = ComputeApi.search(query);
    List<CloudMachine> machines = census.machines(search, ids);
    machines.forEach(api::noteRegion);
    Set<String> deleting = api.deleting(search, "projects/" + group(search));
    return Optional.of(machines.stream().map(machine -> withAction(machine, deleting)).toList());
  }

  private static CloudMachine withAction(CloudMachine machine, Set<String> deleting) {
    return machine.state() != State.GONE && deleting.contains(ComputeApi.number(machine.id()))
        ? new CloudMachine(machine.id(), machine.host(), machine.zone(), State.TERMINATING)
        : machine;
  }

  @Override
  public Optional<State> state(Query query, String id) throws E2dException {
    return api.state(ComputeApi.search(query), id);
  }

  @Override
  public MachineNotice notice(Query query) throws E2dException {
    return api.notice(ComputeApi.search(query));
  }

  private void list(PeerSearch search) throws E2dException {
    String path = "projects/" + group(search) + "/listInstances?maxResults=500";
    Set<String> failed = new HashSet<>();
    for (Members page : api.pages(search, "POST", path, Members.class)) {
      for (Map<String, Object> member : page.items()) {
        Matcher link = INSTANCE.matcher(String.valueOf(member.get("instance")));
        if (!link.find()) {
          throw search.failure(ErrorCode.UNREACHABLE, "sent an invalid member of the group");
        }
        if (!failed.contains(link.group(1))) {
          try {
            add(search, link.group(), link.group(2));
          } catch (E2dException e) {
            search.mayLack(e);
            failed.add(link.group(1));
          }
        }
      }
    }
  }

  private void add(PeerSearch search, String path, String name) throws E2dException {
    Optional<GoogleInstance> instance = api.instance(search, path);
    if (instance.isPresent()) {
      instance.get().addTo(search);
    } else {
      search.leaveOut("instance " + name, "it does not exist");
    }
  }

  /** Returns the path of the group, beginning with the project. */
  private String group(PeerSearch search) throws E2dException {
    Optional<String> project = search.match("project");
    Optional<String> name = search.match("name").map(HttpApi::encoded);
    Optional<String> zone = search.match("zone").map(z -> "zones/" + HttpApi.encoded(z));
    Optional<String> region = search.match("region").map(r -> "regions/" + HttpApi.encoded(r));
    if (name.isPresent()) {
      if (zone.isPresent() == region.isPresent()) {
        throw search.wrong("name", "needs either zone or region to be set too");
      }
      String owner = HttpApi.encoded(project.isPresent() ? project.get() : api.project(search));
      return owner + "/" + zone.or(() -> region).orElseThrow() + "/instanceGroups/" + name.get();
    }
    if (zone.isPresent() || region.isPresent()) {
      throw search.wrong("name", "is needed with zone or region");
    }
    String remedy = "set discovery.matches.name";
    Matcher own = MANAGER.matcher(api.ofMachine(search, "instance/attributes/created-by", remedy));
    if (!own.matches()) {
      throw search.wrong("name", "is needed, because this instance is not in a managed group");
    }
    // Default to this instance's project, because the credentials may belong to a different project
    // that holds the backups.
    String owner = HttpApi.encoded(project.orElse(own.group(1)));
    return owner + "/" + own.group(2) + "/instanceGroups/" + own.group(3);
  }
}
