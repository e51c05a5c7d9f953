package sh.crit.e2d.cloud.kubernetes.internal;

import com.google.gson.annotations.SerializedName;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.PeerSearch;
import sh.crit.e2d.spi.http.HttpApi;

/**
 * The pods behind a service or with certain labels, ready or not. Matches: {@code service} or
 * {@code selector}; {@code namespace}, if that is not the pod's own.
 */
@Component(property = DiscoveryProvider.TYPE_PROPERTY + "=kubernetes/pods")
public final class KubernetesPods implements DiscoveryProvider {
  private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

  private final KubernetesApi api;

  record Service(ServiceSpec spec) {
    Service {
      Objects.requireNonNull(spec);
    }
  }

  record ServiceSpec(Map<String, String> selector) {}

  record Page(Continued metadata, List<Pod> items) {
    Page {
      Objects.requireNonNull(metadata);
      items = List.copyOf(items);
    }
  }

  record Continued(@SerializedName("continue") String next) {}

  record Pod(Named metadata, PodSpec spec, PodStatus status) {
    Pod {
      Objects.requireNonNull(metadata);
      Objects.requireNonNull(spec);
      Objects.requireNonNull(status);
    }
  }

  record Named(String name) {}

  record PodSpec(String hostname, String subdomain) {}

  record PodStatus(String phase, @SerializedName("podIP") String address) {}

  /** With the service account of the pod. */
  @Activate
  public KubernetesPods() {
    this(System.getenv(), Path.of("/var/run/secrets/kubernetes.io/serviceaccount"));
  }

  KubernetesPods(Map<String, String> environment, Path account) {
    this.api = new KubernetesApi(environment, account);
  }

  @Deactivate
  void stop() {
    api.close();
  }

  @Override
  public Answer discover(Query query) throws E2dException {
    PeerSearch search = new PeerSearch(query, KubernetesApi.OPERATION, "Kubernetes");
    if (search.match("service").isPresent() == search.match("selector").isPresent()) {
      throw search.wrong("service", "write either it or a selector, such as 'app=etcd'");
    }
    Optional<String> given = name(search, "namespace");
    String namespace = given.isPresent() ? given.get() : api.namespace(search);
    String pods = "/pods?limit=100&labelSelector=" + HttpApi.encoded(selector(namespace, search));
    // All pages are of one moment; the server answers 410 if it no longer has that.
    String next = "";
    do {
      String path = pods + (next.isEmpty() ? "" : "&continue=" + HttpApi.encoded(next));
      Page page = api.get(namespace, path, Page.class, search);
      for (Pod pod : page.items()) {
        take(pod, namespace, search);
      }
      next = Objects.requireNonNullElse(page.metadata().next(), "");
    } while (!next.isEmpty());
    return search.answer();
  }

  /**
   * A terminating pod counts until it has ended: its etcd still runs, for long if its machine is
   * cut off. One of a StatefulSet counts before it has an address: its volume may have the data.
   */
  private static void take(Pod pod, String namespace, PeerSearch search) throws E2dException {
    String phase = pod.status().phase();
    PodSpec spec = pod.spec();
    boolean ended = "Succeeded".equals(phase) || "Failed".equals(phase);
    if (!ended && pod.status().address() != null) {
      search.add(pod.status().address());
    } else if (spec.hostname() != null && spec.subdomain() != null) {
      search.add(spec.hostname() + "." + spec.subdomain() + "." + namespace + ".svc");
    } else {
      String why = ended ? "its phase is " + phase : "it has no address yet";
      search.leaveOut("pod " + pod.metadata().name(), why);
    }
  }

  private String selector(String namespace, PeerSearch search) throws E2dException {
    Optional<String> service = name(search, "service");
    if (service.isEmpty()) {
      return search.match("selector").orElseThrow();
    }
    Map<String, String> labels =
        api.get(namespace, "/services/" + service.get(), Service.class, search).spec().selector();
    if (labels == null || labels.isEmpty()) {
      throw search.wrong("service", service.get() + " has no selector, so it has no pods");
    }
    return labels.entrySet().stream()
        .map(label -> label.getKey() + "=" + label.getValue())
        .collect(Collectors.joining(","));
  }

  private static Optional<String> name(PeerSearch search, String key) throws E2dException {
    Optional<String> name = search.match(key);
    if (name.isPresent() && !NAME.matcher(name.get()).matches()) {
      throw search.wrong(key, "must be the name alone, of small letters, digits and hyphens");
    }
    return name;
  }
}
