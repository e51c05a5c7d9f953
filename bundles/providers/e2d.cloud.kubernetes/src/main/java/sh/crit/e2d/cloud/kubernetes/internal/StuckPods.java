package sh.crit.e2d.cloud.kubernetes.internal;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.cloud.kubernetes.internal.KubernetesApi.Pod;
import sh.crit.e2d.cloud.kubernetes.internal.KubernetesApi.PodCondition;
import sh.crit.e2d.cloud.kubernetes.internal.KubernetesApi.PodVolume;
import sh.crit.e2d.spi.http.Reply;

/**
 * Warns of pods that Kubernetes does not replace. The pod of a lost machine stays Terminating until
 * its Node is deleted. With a local volume, its replacement stays Pending until its PVC is deleted.
 *
 * <p>A machine that is only drained or unreachable causes the same symptoms, so each warning
 * advises a deletion only if the machine or volume is permanently lost.
 */
final class StuckPods {
  /**
   * How long a pod may be Pending or Terminating without a warning. Pods pass through both states
   * briefly in normal operation.
   */
  private static final Duration TOLERANCE = Duration.ofSeconds(30);

  private static final String OTHER_CAUSE =
      "(?is)(?!.*volume).*(insufficient|scheduling gates|were unschedulable).*";

  private StuckPods() {}

  static List<String> warnings(List<Pod> pods, Instant now) {
    return pods.stream().flatMap(pod -> warning(pod, now).stream()).toList();
  }

  private static Optional<String> warning(Pod pod, Instant now) {
    if (pod.spec().nodeName() == null) {
      return pod.status()
          .condition("PodScheduled", "False")
          .filter(condition -> isOverdue(condition.lastTransitionTime(), now))
          .map(condition -> pending(pod, condition));
    }
    // The deletion timestamp is the end of the grace period.
    return isOverdue(pod.metadata().deletionTimestamp(), now)
        ? Optional.of(terminating(pod))
        : Optional.empty();
  }

  private static String terminating(Pod pod) {
    return "pod "
        + pod.metadata().name()
        + " is stuck in Terminating; if its machine is permanently lost, run kubectl delete node "
        + pod.spec().nodeName();
  }

  /**
   * Builds the warning for a pod that cannot be scheduled. The scheduler's message is quoted rather
   * than matched against the wording for an unreachable volume, which differs by Kubernetes
   * version.
   */
  private static String pending(Pod pod, PodCondition condition) {
    String name = pod.metadata().name();
    String firstSentence = Reply.line(condition.message()).replaceFirst("\\.( .*)?$", "");
    String problem = "pod " + name + " cannot be scheduled (" + firstSentence + ")";
    List<String> claims = ownClaims(pod);
    if (claims.isEmpty() || String.valueOf(condition.message()).matches(OTHER_CAUSE)) {
      return problem;
    }
    return "%s; only if its volume is permanently lost, run kubectl -n %s delete pvc/%s pod/%s"
        .formatted(problem, pod.metadata().namespace(), String.join(" pvc/", claims), name);
  }

  /**
   * Returns the PVCs that the StatefulSet has created for this pod. The warning must not advise
   * deleting any other PVC, because that PVC may hold the backups.
   */
  private static List<String> ownClaims(Pod pod) {
    return pod.spec().volumes().stream()
        .filter(volume -> volume.claimName().equals(volume.name() + "-" + pod.metadata().name()))
        .map(PodVolume::claimName)
        .toList();
  }

  private static boolean isOverdue(String timestamp, Instant now) {
    try {
      return timestamp != null && Instant.parse(timestamp).isBefore(now.minus(TOLERANCE));
    } catch (DateTimeParseException e) {
      // Skip the warning, because an exception here would stop the rolling update of the pods.
      return false;
    }
  }
}
