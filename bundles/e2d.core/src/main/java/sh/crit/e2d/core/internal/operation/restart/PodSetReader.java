package sh.crit.e2d.core.internal.operation.restart;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.PodSet;
import sh.crit.e2d.internal.cluster.PodSet.Pod;
import sh.crit.e2d.internal.node.Orchestrator;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;

/** Reads the StatefulSet of this node, if it has one, and remembers its last state. Thread-safe. */
public final class PodSetReader {
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  private final Supplier<Optional<Orchestrator>> orchestrator;
  private final Supplier<Map<String, String>> matches;
  private final LongSupplier nanos;
  private final Map<Pod, Long> since = new HashMap<>();
  private volatile Optional<PodSet> last = Optional.empty();
  private volatile List<String> warnings = List.of();

  /** Creates a reader for the StatefulSet that the current {@code discovery.matches} selects. */
  public PodSetReader(
      Supplier<Optional<Orchestrator>> orchestrator,
      Supplier<Map<String, String>> matches,
      LongSupplier nanos) {
    this.orchestrator = orchestrator;
    this.matches = matches;
    this.nanos = nanos;
  }

  /** Returns a reader for a node that is not a pod. */
  public static PodSetReader none() {
    return new PodSetReader(Optional::empty, Map::of, () -> 0);
  }

  /**
   * Reads the StatefulSet. Returns empty if there is none, or if the read fails, in which case a
   * warning is recorded.
   */
  Optional<PodSet> read() {
    try {
      Optional<Orchestrator> service = orchestrator.get();
      Optional<PodSet> now = service.isPresent() ? service.get().read(query()) : Optional.empty();
      note(now);
      return now;
    } catch (E2dException e) {
      warnings = List.of("this node cannot follow updates of its pods: " + e.getMessage());
      return Optional.empty();
    }
  }

  /** Reads the StatefulSet, and falls back on its last known state. */
  Optional<PodSet> readOrRecall() {
    return read().or(() -> last);
  }

  private synchronized void note(Optional<PodSet> now) {
    List<Pod> pods = now.map(PodSet::pods).orElse(List.of());
    since.keySet().retainAll(pods);
    pods.forEach(pod -> since.putIfAbsent(pod, nanos.getAsLong()));
    last = now;
    warnings = List.of();
  }

  /** Returns how long each pod has been unchanged. */
  synchronized Map<Pod, Duration> unchanged() {
    Map<Pod, Duration> times = new HashMap<>();
    since.forEach((pod, begin) -> times.put(pod, Duration.ofNanos(nanos.getAsLong() - begin)));
    return times;
  }

  /**
   * Returns why one of these members may stop soon, although it still answers. If the Kubernetes
   * API is unreachable, that counts as a reason only during an update of the pods, because
   * maintenance of the cluster must not depend on the API.
   */
  Optional<String> threatTo(List<Member> members) {
    Optional<PodSet> now = read();
    if (now.isEmpty()) {
      return last.filter(PodSet::isUpdating)
          .map(set ->
              "the pods are being updated, and Kubernetes does not report which one is next");
    }
    return members.stream()
        .flatMap(member -> now.get().pod(member.name()).stream())
        .filter(Pod::terminating)
        .findFirst()
        .map(pod -> "the pod " + pod.name() + " is terminating");
  }

  void evict(Pod pod) throws E2dException {
    orchestrator
        .get()
        .orElseThrow(() -> NodeControl.refused("the plugin for Kubernetes has stopped"))
        .evict(query(), pod);
  }

  /** Why the last read of the StatefulSet failed; empty if it succeeded. */
  public List<String> warnings() {
    return warnings;
  }

  private Query query() {
    return new Query(matches.get(), 0, DEADLINE);
  }
}
