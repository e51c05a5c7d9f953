package sh.crit.e2d.keyspace.internal.undelete;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.keys.KeyText;
import sh.crit.e2d.keyspace.internal.undelete.ApiObject.Lookup;

/**
 * The links between Kubernetes objects that cannot be read from a single object. They are gathered
 * from all objects that the review of an undelete reads.
 */
final class Relations {
  private static final Set<String> COUNTING =
      Set.of("DaemonSet", "Deployment", "Job", "ReplicaSet", "ReplicationController");

  private final Undeletion order;
  private final Map<String, String> resourcesByKind = new HashMap<>();
  private final Map<Bytes, Bytes> claimsByVolume = new HashMap<>();
  private final Set<String> replenished = new HashSet<>();
  private boolean claimsInDoubt;

  Relations(Undeletion order) {
    this.order = order;
  }

  /** Learns the resource of a custom kind from an object that exists or is being restored. */
  void add(ApiObject object) {
    if (object.meta().isPresent() && object.isCustom()) {
      String kind = object.fields().text("kind");
      resourcesByKind.put(
          kind + "." + ObjectMeta.groupOf(object.fields().text("apiVersion")),
          object.id().resource());
    }
  }

  /**
   * Records the volume that a PVC is bound to. Called for objects that are in the restored state.
   */
  void addOfState(ApiObject object) {
    Storage.volumeOf(object)
        .filter(any -> Storage.phase(object).matches("Bound|Lost"))
        .ifPresent(volume -> claimsByVolume.put(volume, object.key()));
  }

  /**
   * Records an object that is not in the restored state, and may have replaced a deleted object.
   */
  void addSuccessor(ApiObject object) {
    countingOwners(object).forEach(replenished::add);
  }

  /** Records that some PVC of the state may be permanently gone, and that its volume is unknown. */
  void doubtClaims() {
    claimsInDoubt = true;
  }

  /**
   * Whether the object's controller has created replacements since the restored state, so that
   * restoring the object would make the controller delete some of them.
   */
  boolean isReplaced(ApiObject object) {
    return countingOwners(object).anyMatch(replenished::contains);
  }

  private static Stream<String> countingOwners(ApiObject object) {
    boolean runs = object.is(Workloads.PODS) || Workloads.replicas(object).orElse(0) > 0;
    return object.owners().stream()
        .filter(owner -> runs && COUNTING.contains(owner.kind()))
        .map(ObjectMeta.Owner::uid);
  }

  /** Returns the key of the PVC whose own fields say that it is bound to this volume. */
  Optional<Bytes> claimOf(ApiObject volume) {
    return Optional.ofNullable(claimsByVolume.get(volume.key()));
  }

  /**
   * Whether all PVCs of the restored state, and all their possible owners, exist after the
   * undelete.
   */
  boolean keepsAllClaims(ApiObject volume) {
    return !claimsInDoubt && order.selects(KeyText.parse(volume.id().root()));
  }

  /**
   * Whether the undelete selects all pods and StatefulSets, the possible owners, in the object's
   * namespace.
   */
  boolean selectsNamespaceOf(ApiObject object) {
    return Stream.of(Workloads.PODS, Workloads.SETS)
        .allMatch(
            each -> order.selects(object.id().other(each, object.id().namespace(), "-").key()));
  }

  /** Finds the object that an owner reference points to by name, regardless of its UID. */
  Optional<ApiObject> find(ObjectMeta.Owner owner, ApiObject dependent, Lookup objects)
      throws E2dException {
    for (String resource : resources(owner)) {
      for (String namespace : List.of(dependent.id().namespace(), "")) {
        Optional<ApiObject> found =
            objects.at(dependent.id().other(resource, namespace, owner.name()).key());
        if (found.isPresent()) {
          return found;
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the resource names that an owner's kind may have. The name is guessed as the kind's
   * plural, unless an object of that kind has been seen.
   */
  private List<String> resources(ObjectMeta.Owner owner) {
    String group = owner.group();
    String known = resourcesByKind.get(owner.kind() + "." + group);
    if (known != null) {
      return List.of(known);
    }
    String kind = owner.kind().toLowerCase(Locale.ROOT);
    String plural =
        kind.equals("endpoints")
            ? kind
            : kind.replaceFirst("(s|x|ch|sh)$", "$1e").replaceFirst("([^aeiou])y$", "$1ie") + "s";
    return group.contains(".") ? List.of(plural + "." + group, plural) : List.of(plural);
  }
}
