package sh.crit.e2d.cloud.google.internal;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.PeerSearch;
import sh.crit.e2d.spi.http.HttpApi;

/** The instances of a project that have all the labels, in all zones. */
@Component(property = DiscoveryProvider.TYPE_PROPERTY + "=gcp/labels")
public final class GoogleLabels implements DiscoveryProvider {
  private static final Pattern LABEL = Pattern.compile("[\\p{Ll}\\p{Lo}\\p{N}_-]{0,63}");
  private static final Set<String> PARTIAL = Set.of("UNREACHABLE", "PARTIAL_SUCCESS");

  private final ComputeApi api;

  private record Zones(
      String kind,
      Map<String, Zone> items,
      List<String> unreachables,
      Warning warning,
      String nextPageToken)
      implements ComputeApi.Listing {
    Collection<Zone> zones() {
      return items == null ? List.of() : items.values();
    }

    boolean isPartial() {
      return (unreachables != null && !unreachables.isEmpty())
          || Stream.concat(Stream.of(warning), zones().stream().map(Zone::warning))
              .anyMatch(each -> each != null && PARTIAL.contains(String.valueOf(each.code())));
    }
  }

  record Zone(List<ComputeApi.Instance> instances, Warning warning) {
    Zone {
      instances = instances == null ? List.of() : List.copyOf(instances);
    }
  }

  record Warning(String code) {}

  /** Uses the environment of this process. */
  @Activate
  public GoogleLabels() {
    this(System.getenv());
  }

  GoogleLabels(Map<String, String> environment) {
    api = new ComputeApi(environment);
  }

  @Deactivate
  void close() {
    api.close();
  }

  @Override
  public Answer discover(Query query) throws E2dException {
    PeerSearch search = ComputeApi.search(query);
    String filter = HttpApi.encoded(filter(search, query.matches()));
    String path = "projects/" + HttpApi.encoded(api.project(search)) + "/aggregated/instances";
    for (Zones page : api.pages(search, "GET", path + "?filter=" + filter, Zones.class)) {
      if (page.isPartial()) {
        throw search.failure(ErrorCode.UNREACHABLE, "cannot list the instances of all zones");
      }
      for (Zone zone : page.zones()) {
        for (ComputeApi.Instance each : zone.instances()) {
          if (each.labels() != null
              && each.labels().entrySet().containsAll(query.matches().entrySet())) {
            ComputeApi.add(search, each);
          }
        }
      }
    }
    return search.answer();
  }

  /** A label that cannot exist would find nobody, which looks like a new cluster. */
  private static String filter(PeerSearch search, Map<String, String> labels) throws E2dException {
    StringJoiner filter = new StringJoiner(" ");
    for (Map.Entry<String, String> label : new TreeMap<>(labels).entrySet()) {
      if (!LABEL.matcher(label.getKey()).matches() || !LABEL.matcher(label.getValue()).matches()) {
        throw search.wrong(label.getKey(), "labels have only small letters, digits, '_' and '-'");
      }
      String test = label.getValue().isEmpty() ? ":*" : " = \"" + label.getValue() + "\"";
      filter.add("(labels." + label.getKey() + test + ")");
    }
    if (labels.isEmpty()) {
      throw search.wrong("LABEL", "name at least one label, as in {cluster: etcd}");
    }
    return filter.toString();
  }
}
