package sh.crit.e2d.keyspace.internal.undelete;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.undelete.ApiObject.Origin;
import sh.crit.e2d.keyspace.internal.values.Fields;

/** Predicts what Kubernetes controllers delete because of a workload's spec. */
final class Workloads {
  static final String PODS = "pods";
  static final String SETS = "statefulsets";
  static final String REPLICA_SETS = "replicasets";

  static final String TIME_TO_LIVE = "spec:2.ttlSecondsAfterFinished:8";

  private static final String REPLICAS = "spec:2.replicas:1";
  private static final String HISTORY = "spec:2.revisionHistoryLimit:6";
  private static final Pattern ORDINAL = Pattern.compile("(.+)-(\\d{1,9})");

  /** For each workload resource, the spec fields that limit how much its controller keeps. */
  private static final Map<String, List<String>> LIMITS =
      Map.of(
          "deployments",
          List.of(REPLICAS, HISTORY),
          REPLICA_SETS,
          List.of(REPLICAS),
          "replicationcontrollers",
          List.of(REPLICAS),
          SETS,
          List.of(REPLICAS, "spec:2.revisionHistoryLimit:8"),
          "daemonsets",
          List.of(HISTORY),
          "jobs",
          List.of("spec:2.parallelism:1", TIME_TO_LIVE),
          "cronjobs",
          List.of("spec:2.successfulJobsHistoryLimit:6", "spec:2.failedJobsHistoryLimit:7"));

  /**
   * For each workload resource, the path of the label selector by which it adopts orphaned objects.
   */
  private static final Map<String, String> SELECTORS =
      Map.of(
          "deployments",
          "spec:2.selector:2",
          REPLICA_SETS,
          "spec:2.selector:2",
          "replicationcontrollers",
          "spec:2.selector:2",
          "daemonsets",
          "spec:2.selector:1",
          "jobs",
          "spec:2.selector:4");

  private Workloads() {}

  static boolean isWorkload(ApiObject object) {
    return LIMITS.containsKey(object.id().resource());
  }

  /**
   * Describes the first limit that restoring the previous version would lower; empty if there is
   * none.
   */
  static Optional<String> lowered(ApiObject previous, ApiObject present) {
    if (previous.is("jobs")
        && previous.fields().has(TIME_TO_LIVE)
        && !present.fields().has(TIME_TO_LIVE)) {
      return Optional.of(
          "time to live from unlimited to " + previous.fields().text(TIME_TO_LIVE) + " s");
    }
    for (String path : LIMITS.getOrDefault(previous.id().resource(), List.of())) {
      long from = present.fields().number(path).orElse(0);
      long to = previous.fields().number(path).orElse(from);
      if (to < from) {
        return Optional.of(path.replaceAll("spec:2\\.|:\\d+", "") + " from " + from + " to " + to);
      }
    }
    return Optional.empty();
  }

  /** Returns the number of replicas; empty for a workload that has no fixed number of pods. */
  static OptionalLong replicas(ApiObject workload) {
    return LIMITS.getOrDefault(workload.id().resource(), List.of()).contains(REPLICAS)
        ? workload.fields().number(REPLICAS)
        : OptionalLong.empty();
  }

  /** The key of the StatefulSet that would consider a pod its own, judging by the pod's name. */
  static Optional<Bytes> setOf(ApiObject pod) {
    Matcher name = ORDINAL.matcher(pod.id().name());
    return pod.is(PODS) && name.matches()
        ? Optional.of(pod.id().other(SETS, pod.id().namespace(), name.group(1)).key())
        : Optional.empty();
  }

  /**
   * Whether the StatefulSet that {@link #setOf} has found would delete the pod. With {@code
   * whenScaled: Delete}, the pod's PVCs are deleted too. For an encrypted StatefulSet this is
   * assumed if the set or the pod is newer than the restored state, or if the set has changed
   * since.
   */
  static boolean condemns(ApiObject set, ApiObject pod) {
    if (set.isEncrypted()) {
      return pod.origin() == Origin.LATER
          || set.origin() == Origin.CHANGED
          || set.origin() == Origin.LATER;
    }
    String name = pod.id().name();
    long ordinal = Long.parseLong(name.substring(name.lastIndexOf('-') + 1));
    long start = set.fields().number("spec:2.ordinals:11.start:1").orElse(0);
    return ordinal < start || ordinal - start >= replicas(set).orElse(Long.MAX_VALUE);
  }

  /** Whether an object is a Job that has completed or failed. */
  static boolean isFinished(ApiObject job) {
    return job.is("jobs")
        && job.fields().all("status:3.conditions:1").stream()
            .anyMatch(condition ->
                condition.text("type:1").matches("Complete|Failed")
                    && condition.text("status:2").equals("True"));
  }

  /**
   * Returns the label selector by which a controller adopts objects; empty if it does not adopt by
   * labels alone.
   */
  static Optional<Predicate<Map<String, String>>> selector(ApiObject controller) {
    String path = SELECTORS.get(controller.id().resource());
    if (path == null || !controller.fields().has(path)) {
      return Optional.empty();
    }
    boolean plain = controller.is("replicationcontrollers");
    Map<String, String> wanted = controller.fields().map(plain ? path : path + ".matchLabels:1");
    List<Fields> terms = plain ? List.of() : controller.fields().all(path + ".matchExpressions:2");
    return Optional.of(labels ->
        labels.entrySet().containsAll(wanted.entrySet())
            && terms.stream().allMatch(term -> holds(term, labels.get(term.text("key:1")))));
  }

  private static boolean holds(Fields term, String label) {
    boolean listed = label != null && term.texts("values:3").contains(label);
    return switch (term.text("operator:2")) {
      case "In" -> listed;
      case "NotIn" -> !listed;
      case "Exists" -> label != null;
      default -> label == null;
    };
  }
}
