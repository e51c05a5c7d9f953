package sh.crit.e2d.cloud.kubernetes.internal;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.cloud.kubernetes.internal.KubernetesApi.Metadata;
import sh.crit.e2d.cloud.kubernetes.internal.KubernetesApi.Pod;
import sh.crit.e2d.internal.cluster.PodSet;
import sh.crit.e2d.internal.node.Orchestrator;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.notice.WarningSource;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;
import sh.crit.e2d.spi.discovery.PeerSearch;

/** Reads the StatefulSet named in {@code discovery.matches.statefulSet}, and evicts its pods. */
@Component
public final class StatefulSets implements Orchestrator, WarningSource {
  private static final String MATCH = "statefulSet";
  private static final String RIGHTS = "list pods, get the StatefulSet and create pods/eviction";

  private final KubernetesApi api;
  private volatile List<String> warnings = List.of();

  record StatefulSet(Metadata metadata, SetSpec spec, SetStatus status) {
    StatefulSet {
      Objects.requireNonNull(metadata);
      Objects.requireNonNull(spec);
      Objects.requireNonNull(status);
    }
  }

  record SetSpec(Integer replicas, Selector selector, Strategy updateStrategy, Ordinals ordinals) {
    SetSpec {
      Objects.requireNonNull(replicas);
      Objects.requireNonNull(selector);
      Objects.requireNonNull(updateStrategy);
    }
  }

  record Selector(Map<String, String> matchLabels) {
    Selector {
      matchLabels = Objects.requireNonNullElse(matchLabels, Map.of());
    }
  }

  record Strategy(String type) {}

  record Ordinals(int start) {}

  record SetStatus(long observedGeneration, String updateRevision) {}

  /** Uses the service account of the pod. */
  @Activate
  public StatefulSets() {
    this(System.getenv(), KubernetesApi.ACCOUNT);
  }

  StatefulSets(Map<String, String> environment, Path account) {
    this.api = new KubernetesApi(environment, account, RIGHTS);
  }

  @Deactivate
  void stop() {
    api.close();
  }

  /** Returns warnings about the pods that were stuck at the last {@link #read}. */
  @Override
  public List<String> warnings() {
    return warnings;
  }

  @Override
  public List<Notice> notices() {
    return WarningCode.PODS.all(warnings());
  }

  @Override
  public Optional<PodSet> read(Query query) throws E2dException {
    PeerSearch search = KubernetesApi.search(query);
    List<Pod> pods = List.of();
    try {
      Optional<StatefulSet> set = find(search);
      if (set.isEmpty()) {
        return Optional.empty();
      }
      pods = podsOf(set.get(), search);
      return Optional.of(describe(set.get(), pods));
    } finally {
      // A failed read also clears the warnings, because advice to delete a PVC must not be stale.
      warnings = StuckPods.warnings(pods, Instant.now());
    }
  }

  private Optional<StatefulSet> find(PeerSearch search) throws E2dException {
    Optional<String> name = KubernetesApi.name(search, MATCH);
    if (name.isEmpty()) {
      return Optional.empty();
    }
    StatefulSet set =
        api.get("/apis/apps/v1", "/statefulsets/" + name.get(), StatefulSet.class, search);
    if (set.metadata().deletionTimestamp() != null) {
      return Optional.empty();
    }
    if (set.spec().ordinals() != null && set.spec().ordinals().start() != 0) {
      throw search.wrong(MATCH, "the pods of " + name.get() + " must be numbered from 0");
    }
    return Optional.of(set);
  }

  private List<Pod> podsOf(StatefulSet set, PeerSearch search) throws E2dException {
    return api.pods(KubernetesApi.selector(set.spec().selector().matchLabels()), search).stream()
        .filter(pod -> pod.metadata().name().matches(set.metadata().name() + "-[0-9]+"))
        .toList();
  }

  private static PodSet describe(StatefulSet set, List<Pod> pods) {
    List<PodSet.Pod> described =
        pods.stream()
            .map(pod ->
                new PodSet.Pod(
                    pod.metadata().name(),
                    pod.metadata().uid(),
                    isOutdated(pod.metadata(), set),
                    pod.status().isRunning(),
                    pod.status().isReady(),
                    pod.metadata().deletionTimestamp() != null))
            .toList();
    return new PodSet(set.metadata().name(), set.spec().replicas(), described);
  }

  /**
   * Whether e2d should replace a pod because its revision is outdated. Always false unless the
   * update strategy is OnDelete, because otherwise the StatefulSet controller replaces the pods.
   * Also false until the controller has observed the latest change, because until then the status
   * may show a revision that was just rolled back.
   */
  private static boolean isOutdated(Metadata pod, StatefulSet set) {
    String wanted = set.status().updateRevision();
    return "OnDelete".equals(set.spec().updateStrategy().type())
        && set.status().observedGeneration() == set.metadata().generation()
        && wanted != null
        && !wanted.equals(pod.labels().get("controller-revision-hash"));
  }

  @Override
  public void evict(Query query, PodSet.Pod pod) throws E2dException {
    api.create(
        "/pods/" + pod.name() + "/eviction",
        Map.of(
            "apiVersion",
            "policy/v1",
            "kind",
            "Eviction",
            "metadata",
            Map.of("name", pod.name()),
            "deleteOptions",
            Map.of("preconditions", Map.of("uid", pod.uid()))),
        "to evict " + pod.name(),
        KubernetesApi.search(query));
  }
}
