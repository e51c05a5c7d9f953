package sh.crit.e2d.cloud.kubernetes.internal;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.cloud.kubernetes.internal.KubernetesApi.Pod;
import sh.crit.e2d.cloud.kubernetes.internal.KubernetesApi.PodSpec;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.PeerSearch;

/**
 * Discovers the pods behind a service or with certain labels, whether or not they are ready.
 * discovery.matches must set either {@code service} or {@code selector}. It may also set {@code
 * namespace}, which defaults to this pod's namespace.
 */
@Component(property = DiscoveryProvider.TYPE_PROPERTY + "=kubernetes/pods")
public final class KubernetesPods implements DiscoveryProvider {
  private final KubernetesApi api;

  record Service(ServiceSpec spec) {
    Service {
      Objects.requireNonNull(spec);
    }
  }

  record ServiceSpec(Map<String, String> selector) {}

  /** Uses the service account of the pod. */
  @Activate
  public KubernetesPods() {
    this(System.getenv(), KubernetesApi.ACCOUNT);
  }

  KubernetesPods(Map<String, String> environment, Path account) {
    this.api = new KubernetesApi(environment, account, "list pods and get the service");
  }

  @Deactivate
  void stop() {
    api.close();
  }

  @Override
  public Answer discover(Query query) throws E2dException {
    PeerSearch search = KubernetesApi.search(query);
    if (search.match("service").isPresent() == search.match("selector").isPresent()) {
      throw search.wrong("service", "set either this key or a selector, such as 'app=etcd'");
    }
    String namespace = api.namespace(search);
    for (Pod pod : api.pods(selector(search), search)) {
      take(pod, namespace, search);
    }
    return search.answer();
  }

  /**
   * Adds a pod to the search. A terminating pod counts as a peer until it has stopped, because its
   * etcd still runs, possibly for a long time if its machine is unreachable. A StatefulSet's pod is
   * added by DNS name if it has no address yet, because its volume may hold etcd's data.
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

  private String selector(PeerSearch search) throws E2dException {
    Optional<String> service = KubernetesApi.name(search, "service");
    if (service.isEmpty()) {
      return search.match("selector").orElseThrow();
    }
    Map<String, String> labels =
        api.get(KubernetesApi.CORE, "/services/" + service.get(), Service.class, search)
            .spec()
            .selector();
    if (labels == null || labels.isEmpty()) {
      throw search.wrong("service", service.get() + " has no selector, so it has no pods");
    }
    return KubernetesApi.selector(labels);
  }
}
