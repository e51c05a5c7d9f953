package sh.crit.e2d.cloud.google.internal;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.MachineCensus;
import sh.crit.e2d.spi.discovery.PeerSearch;
import sh.crit.e2d.spi.http.HttpApi;

/** Discovers a project's instances that have all the configured labels, in any zone. */
@Component(property = DiscoveryProvider.TYPE_PROPERTY + "=gcp/labels")
public final class GoogleLabels implements DiscoveryProvider {
  private static final Pattern LABEL = Pattern.compile("[\\p{Ll}\\p{Lo}\\p{N}_-]{0,63}");

  private final ComputeApi api;
  private final MachineCensus census;

  record Zones(
      String kind,
      Map<String, Zone> items,
      List<String> unreachables,
      ComputeApi.Warning warning,
      String nextPageToken)
      implements ComputeApi.Listing {
    Zones {
      items = items == null ? Map.of() : items;
    }
  }

  record Zone(List<GoogleInstance> instances, ComputeApi.Warning warning) {
    Zone {
      instances = instances == null ? List.of() : List.copyOf(instances);
    }

    /**
     * Whether listing this zone failed. A zone returns either all its instances, or none and a
     * warning code. Only NO_RESULTS_ON_PAGE means that the zone is empty.
     */
    boolean hasFailed() {
      return instances.isEmpty() && warning != null && !"NO_RESULTS_ON_PAGE".equals(warning.code());
    }
  }

  /** Uses the environment of this process. */
  @Activate
  public GoogleLabels() {
    this(System.getenv());
  }

  GoogleLabels(Map<String, String> environment) {
    this(environment, System::nanoTime);
  }

  GoogleLabels(Map<String, String> environment, LongSupplier nanos) {
    api = new ComputeApi(environment);
    census = new MachineCensus(Duration.ZERO, nanos, this::list, api::denies);
  }

  @Deactivate
  void close() {
    api.close();
  }

  @Override
  public Answer discover(Query query) throws E2dException {
    PeerSearch search = ComputeApi.search(query);
    list(search);
    return search.complete();
  }

  @Override
  public Optional<List<CloudMachine>> machines(Query query, Set<String> ids) throws E2dException {
    List<CloudMachine> machines = census.machines(ComputeApi.search(query), ids);
    machines.forEach(api::noteRegion);
    return Optional.of(machines);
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
    String filter = HttpApi.encoded(filter(search, search.matches()));
    String path = "projects/" + HttpApi.encoded(api.project(search)) + "/aggregated/instances";
    for (Zones page : api.pages(search, "GET", path + "?filter=" + filter, Zones.class)) {
      for (Map.Entry<String, Zone> zone : page.items().entrySet()) {
        if (zone.getValue().hasFailed()) {
          ComputeApi.lacks(search, zone.getKey());
        }
        for (GoogleInstance each : zone.getValue().instances()) {
          if (each.labels() != null
              && each.labels().entrySet().containsAll(search.matches().entrySet())) {
            each.addTo(search);
          }
        }
      }
    }
  }

  /**
   * Builds the API's filter expression for the labels. Invalid labels are rejected, because they
   * would match no instance, and e2d would mistake that for a new cluster.
   */
  private static String filter(PeerSearch search, Map<String, String> labels) throws E2dException {
    StringJoiner filter = new StringJoiner(" ");
    for (Map.Entry<String, String> label : new TreeMap<>(labels).entrySet()) {
      if (!LABEL.matcher(label.getKey()).matches() || !LABEL.matcher(label.getValue()).matches()) {
        throw search.wrong(
            label.getKey(), "labels may contain only lowercase letters, digits, '_' and '-'");
      }
      String test = label.getValue().isEmpty() ? ":*" : " = \"" + label.getValue() + "\"";
      filter.add("(labels." + label.getKey() + test + ")");
    }
    if (labels.isEmpty()) {
      throw search.wrong("LABEL", "specify at least one label, as in {cluster: etcd}");
    }
    return filter.toString();
  }
}
