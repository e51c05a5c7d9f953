package sh.crit.e2d.cloud.azure.internal;

import java.util.List;
import java.util.Map;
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
 * Discovers the machines of a uniform or flexible scale set. If no name is configured, the scale
 * set that this machine belongs to is used.
 */
@Component(property = DiscoveryProvider.TYPE_PROPERTY + "=azure/scale-set")
public final class AzureScaleSet implements DiscoveryProvider {
  private final ResourceManager api;
  private final MachineCensus census;

  /** Uses the environment of this process. */
  @Activate
  public AzureScaleSet() {
    this(System.getenv());
  }

  AzureScaleSet(Map<String, String> environment) {
    this(environment, System::nanoTime);
  }

  AzureScaleSet(Map<String, String> environment, LongSupplier nanos) {
    api = new ResourceManager(environment);
    census =
        new MachineCensus(
            ResourceManager.LIST_LIFE, nanos, search -> list(search, false), api::denies);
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
    Optional<String> named = search.match("name");
    String name = named.isPresent() ? named.get() : api.own(search, "name").vmScaleSetName();
    if (name == null || name.isEmpty()) {
      throw search.wrong("name", "is needed, because this machine is not in a scale set");
    }
    String group = api.group(search);
    new AzureMachines(api, search, group)
        .addSet(set(search, group + AzureMachines.SETS, name), asPeers);
  }

  /**
   * Finds a scale set by listing all scale sets, because Azure allows 360 list requests a minute,
   * but only 12 direct reads of one set, shared by all callers. A set that is not in the list is
   * read directly, so that Azure's error explains why it is missing.
   */
  private AzureResource set(PeerSearch search, String sets, String name) throws E2dException {
    for (AzureResource set : listed(search, sets)) {
      if (name.equalsIgnoreCase(set.name())) {
        return set;
      }
    }
    return api.get(search, sets + "/" + name, AzureMachines.COMPUTE);
  }

  /**
   * Lists the scale sets. Returns an empty list if access is denied, which happens if the
   * identity's role covers only one scale set.
   */
  private List<AzureResource> listed(PeerSearch search, String sets) throws E2dException {
    try {
      return api.list(search, sets, AzureMachines.COMPUTE);
    } catch (E2dException e) {
      if (e.code() != ErrorCode.BAD_CONFIGURATION) {
        throw e;
      }
      return List.of();
    }
  }
}
