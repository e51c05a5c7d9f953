package sh.crit.e2d.cloud.azure.internal;

import java.time.Duration;
import java.util.HashMap;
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
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.MachineCensus;
import sh.crit.e2d.spi.discovery.PeerSearch;

/**
 * Discovers the machines of a resource group that have all the configured tags, or whose scale set
 * has them.
 *
 * <p>A machine whose state Azure does not report counts as a peer.
 */
@Component(property = DiscoveryProvider.TYPE_PROPERTY + "=azure/tags")
public final class AzureTags implements DiscoveryProvider {
  /**
   * How long a machine's state is cached. Azure allows 12 reads of a machine per minute, shared by
   * all nodes and the operator's tools.
   */
  private static final Duration STATE_LIFE = Duration.ofSeconds(90);

  /**
   * How long the state of a machine that is being created or started is cached. Azure may briefly
   * report such a machine as stopped.
   */
  private static final Duration CHANGING_STATE_LIFE = Duration.ofSeconds(30);

  private final ResourceManager api;
  private final MachineCensus census;
  private final LongSupplier nanos;
  private final Map<String, KnownState> states = new HashMap<>();

  private record KnownState(AzureResource listed, AzureResource machine, long endNanos) {
    /**
     * Whether the cached power state is still valid for a newly listed machine. Lists lack the
     * power state, but include the provisioning state, which changes when a machine starts or
     * stops.
     */
    boolean describes(AzureResource now) {
      return listed.machineId().equals(now.machineId())
          && Objects.equals(
              listed.properties().provisioningState(), now.properties().provisioningState());
    }
  }

  /** Uses the environment of this process. */
  @Activate
  public AzureTags() {
    this(System.getenv(), System::nanoTime);
  }

  AzureTags(Map<String, String> environment, LongSupplier nanos) {
    this.api = new ResourceManager(environment);
    this.census =
        new MachineCensus(
            ResourceManager.LIST_LIFE, nanos, search -> list(search, false), api::denies);
    this.nanos = nanos;
  }

  @Deactivate
  void close() {
    api.close();
  }

  @Override
  public Answer discover(Query query) throws E2dException {
    PeerSearch search = ResourceManager.search(query);
    list(search, true);
    return search.complete();
  }

  @Override
  public Optional<List<CloudMachine>> machines(Query query, Set<String> ids) throws E2dException {
    return Optional.of(census.machines(ResourceManager.search(query), ids));
  }

  @Override
  public Optional<State> state(Query query, String id) throws E2dException {
    return api.state(ResourceManager.search(query), id);
  }

  @Override
  public MachineNotice notice(Query query) throws E2dException {
    return api.events().notice(ResourceManager.search(query));
  }

  private void list(PeerSearch search, boolean asPeers) throws E2dException {
    Map<String, String> tags = new HashMap<>(search.matches());
    tags.keySet().removeAll(Set.of("resourceGroup", "subscription"));
    if (tags.isEmpty()) {
      throw search.wrong("TAG", "specify at least one tag, as in {cluster: etcd}");
    }
    String group = api.group(search);
    AzureMachines machines = new AzureMachines(api, search, group);
    states.values().removeIf(known -> nanos.getAsLong() - known.endNanos() >= 0);
    // Add scale sets first, because one request returns the states of all machines of a set.
    for (AzureResource set : api.list(search, group + AzureMachines.SETS, AzureMachines.COMPUTE)) {
      if (set.has(tags)) {
        machines.addSet(set, asPeers);
      }
    }
    for (AzureResource machine :
        api.list(search, group + AzureMachines.MACHINES, AzureMachines.COMPUTE)) {
      if (machine.has(tags) && !machines.contains(machine)) {
        machines.addOrdinary(withState(search, machine));
      }
    }
  }

  /**
   * Returns the machine with its power state, which lists do not include. If the state cannot be
   * fetched, the machine is assumed to be running, because reporting an extra peer is safe.
   */
  private AzureResource withState(PeerSearch search, AzureResource machine) throws E2dException {
    KnownState known = states.get(machine.id());
    if (known != null && known.describes(machine)) {
      boolean leftOut = known.machine().off().isPresent() || known.machine().isPooled();
      return leftOut ? known.machine() : machine;
    }
    long asked = nanos.getAsLong();
    try {
      AzureResource now = api.get(search, machine.id(), AzureMachines.WITH_STATE);
      Duration valid = now.is("Creating", "Updating") ? CHANGING_STATE_LIFE : STATE_LIFE;
      states.put(machine.id(), new KnownState(machine, now, asked + valid.toNanos()));
      return now;
    } catch (E2dException e) {
      if (e.code() == ErrorCode.CANCELLED) {
        throw e;
      }
      return machine;
    }
  }
}
