package sh.crit.e2d.keyspace.internal.undelete;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;
import sh.crit.e2d.keyspace.internal.undelete.ApiObject.Lookup;
import sh.crit.e2d.keyspace.internal.undelete.ApiObject.Origin;
import sh.crit.e2d.keyspace.internal.values.Fields;

/** Refuses an undelete that restores a workload which would adopt existing pods and delete some. */
final class PodAdoptions {
  private static final int MAX_ORPHANS = 20_000;

  /** A pod or a replica set without an owner. */
  private record Orphan(Bytes key, Map<String, String> labels, long pods, boolean later) {}

  /** The orphans by resource and namespace. The map's keys have an empty object name. */
  private final Map<KubernetesKey, List<Orphan>> orphans = new HashMap<>();

  private int count;

  /** Records an existing object if it is an orphan that could be adopted. */
  void add(ApiObject object) {
    if ((object.is(Workloads.PODS) || object.is(Workloads.REPLICA_SETS))
        && object.owners().isEmpty()
        && !object.isTerminating()) {
      Map<String, String> labels = Map.copyOf(object.fields().map("metadata:1.labels:11"));
      if (!labels.isEmpty() && count++ < MAX_ORPHANS) {
        orphans
            .computeIfAbsent(group(object, object.id().resource()), any -> new ArrayList<>())
            .add(
                new Orphan(
                    object.key(),
                    labels,
                    Workloads.replicas(object).orElse(1),
                    object.origin() == Origin.LATER));
      }
    }
  }

  /**
   * Refuses if an object that will be written would adopt and delete orphans, or is an autoscaler
   * that would scale its target down.
   *
   * @param doomed whether Kubernetes would delete the object, and thereby all that it adopts
   */
  void check(ApiObject written, boolean doomed, Lookup objects) throws E2dException {
    if (written.is("horizontalpodautoscalers")) {
      checkAutoscaler(written, objects);
    }
    if (count > MAX_ORPHANS && Workloads.selector(written).isPresent()) {
      throw refused(
          written,
          "match more pods without owners than e2d can check",
          "delete those that have finished");
    }
    String adoptable = written.is("deployments") ? Workloads.REPLICA_SETS : Workloads.PODS;
    Predicate<Map<String, String>> selector = Workloads.selector(written).orElse(labels -> false);
    long pods = 0;
    for (Orphan orphan : orphans.getOrDefault(group(written, adoptable), List.of())) {
      if (selector.test(orphan.labels())) {
        pods += orphan.pods();
        if (doomed || orphan.later() || pods > Workloads.replicas(written).orElse(pods)) {
          throw refused(
              written,
              "adopt " + KeyTally.name(orphan.key()) + " and may delete it",
              "change the labels of that object");
        }
      }
    }
  }

  /** Refuses if a restored StatefulSet would delete this existing pod. */
  static void spare(ApiObject pod, Lookup written) throws E2dException {
    Optional<Bytes> key = Workloads.setOf(pod);
    Optional<ApiObject> set = key.isPresent() ? written.at(key.get()) : Optional.empty();
    if (set.isPresent() && !pod.isTerminating() && Workloads.condemns(set.get(), pod)) {
      throw refused(
          set.get(),
          "delete " + pod.name() + ", and with the policy whenScaled: Delete also its volumes",
          "delete that pod");
    }
  }

  private static void checkAutoscaler(ApiObject scaler, Lookup objects) throws E2dException {
    Fields target = scaler.fields().first("spec:2.scaleTargetRef:1");
    String resource = target.text("kind:1").toLowerCase(Locale.ROOT) + "s";
    long most = scaler.fields().number("spec:2.maxReplicas:3").orElse(Long.MAX_VALUE);
    Optional<ApiObject> scaled =
        objects.at(
            scaler.id().other(resource, scaler.id().namespace(), target.text("name:2")).key());
    if (scaled.filter(it -> Workloads.replicas(it).orElse(0) > most).isPresent()) {
      throw refused(scaler, "scale " + scaled.get().name() + " down to " + most, "scale it down");
    }
  }

  private static KubernetesKey group(ApiObject object, String resource) {
    return object.id().other(resource, object.id().namespace(), "");
  }

  private static E2dException refused(ApiObject written, String deed, String choice) {
    return Undeletion.refused(
        "as it was in that state, "
            + written.name()
            + " would "
            + deed
            + "; specify another state with --at, select other keys, or first "
            + choice
            + " yourself");
  }
}
