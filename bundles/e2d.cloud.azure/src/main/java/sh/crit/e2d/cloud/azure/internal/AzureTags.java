package sh.crit.e2d.cloud.azure.internal;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.PeerSearch;

/** The machines of a resource group that have all the tags, and those of scale sets that have. */
@Component(property = DiscoveryProvider.TYPE_PROPERTY + "=azure/tags")
public final class AzureTags implements DiscoveryProvider {
  /** Azure tells a machine's state 12 times a minute, to all nodes together. */
  private static final long RUNS_NANOS = Duration.ofMinutes(1).toNanos();

  private final ResourceManager api;
  private final Map<String, Long> seenRunning = new HashMap<>();

  /** Uses the environment of this process. */
  @Activate
  public AzureTags() {
    this(System.getenv());
  }

  AzureTags(Map<String, String> environment) {
    api = new ResourceManager(environment);
  }

  @Deactivate
  void close() {
    api.close();
  }

  @Override
  public Answer discover(Query query) throws E2dException {
    PeerSearch search = ResourceManager.search(query);
    Map<String, String> tags = new HashMap<>(query.matches());
    tags.keySet().removeAll(Set.of("resourceGroup", "subscription"));
    if (tags.isEmpty()) {
      throw search.wrong("TAG", "name at least one tag, as in {cluster: etcd}");
    }
    String group = api.group(search);
    AzureMachines machines = new AzureMachines(api, search, group);
    seenRunning.values().removeIf(nanos -> System.nanoTime() - nanos > RUNS_NANOS);
    for (AzureResource machine :
        api.list(search, group + AzureMachines.MACHINES, AzureMachines.COMPUTE)) {
      if (machine.has(tags)) {
        machines.addOrdinary(withState(search, machine));
      }
    }
    for (AzureResource set : api.list(search, group + AzureMachines.SETS, AzureMachines.COMPUTE)) {
      if (set.has(tags)) {
        machines.addSet(set);
      }
    }
    return search.answer();
  }

  /** A list has no states. Only that a machine runs is remembered: a peer too many is safe. */
  private AzureResource withState(PeerSearch search, AzureResource machine) throws E2dException {
    if (seenRunning.containsKey(machine.id())) {
      return machine;
    }
    AzureResource now = api.get(search, machine.id(), AzureMachines.WITH_STATE);
    if (now.off().isEmpty()) {
      seenRunning.put(machine.id(), System.nanoTime());
    }
    return now;
  }
}
