package sh.crit.e2d.keyspace.internal.undelete;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.undelete.ApiObject.Lookup;
import sh.crit.e2d.keyspace.internal.undelete.ApiObject.Origin;

/**
 * Predicts whether the Kubernetes controllers will delete an object, given a set of other objects.
 */
final class DeletionPredictor {
  private static final int MAX_KNOWN = 2000;
  private static final int MAX_GENERATIONS = 32;

  /** Kubernetes' own finalizers that remove nothing outside of etcd. */
  private static final Set<String> HARMLESS =
      Set.of("batch.kubernetes.io/job-tracking", "foregroundDeletion", "orphan");

  private final Lookup objects;
  private final Lookup present;
  private final Relations relations;

  /** Caches whether each namespace, CRD and owner that was checked survives. */
  private final Map<Object, Boolean> known = new HashMap<>();

  /**
   * The objects whose owners are being evaluated. This breaks cycles, as objects may own each
   * other.
   */
  private final Set<Bytes> open = new HashSet<>();

  /**
   * Creates a predictor for {@code objects}, which is {@code present} with planned writes applied.
   */
  DeletionPredictor(Lookup objects, Lookup present, Relations relations) {
    this.present = present;
    this.objects = objects;
    this.relations = relations;
  }

  Lookup objects() {
    return objects;
  }

  /** Whether deleting an object may remove more than the objects that it owns. */
  static boolean hasConsequences(ApiObject object) {
    return Storage.isEither(object.id())
        || object.is(Workloads.SETS)
        || KeyRole.of(object.id()).isContainer()
        || !HARMLESS.containsAll(object.fields().texts("metadata:1.finalizers:14"));
  }

  /** Returns why Kubernetes would delete the object; empty if it survives. */
  Optional<DeletionRisk> of(ApiObject object) throws E2dException {
    if (object.isForeign() || open.size() == MAX_GENERATIONS || !open.add(object.key())) {
      return Optional.empty();
    }
    try {
      return judge(object);
    } finally {
      open.remove(object.key());
    }
  }

  private Optional<DeletionRisk> judge(ApiObject object) throws E2dException {
    if (!containerStays(object.id().namespaceKey())
        || !containerStays(object.id().definitionKey())) {
      return Optional.of(DeletionRisk.CONTAINED);
    } else if (object.isTerminating()) {
      return Optional.of(DeletionRisk.MARKED);
    } else if (isSurplus(object)) {
      return Optional.of(DeletionRisk.SURPLUS);
    } else if (!hasOwnerIfAny(object)) {
      return Optional.of(DeletionRisk.OWNERLESS);
    } else if (Workloads.isFinished(object) && object.fields().has(Workloads.TIME_TO_LIVE)) {
      return Optional.of(DeletionRisk.EXPIRED);
    } else if (lacksNode(object)) {
      return Optional.of(DeletionRisk.NODELESS);
    }
    return Storage.erases(object) ? ofVolume(object) : Optional.empty();
  }

  /**
   * Whether Kubernetes will not delete this namespace or CRD. Also true if it is missing, because
   * Kubernetes then leaves its objects alone.
   */
  private boolean containerStays(Optional<Bytes> key) throws E2dException {
    return key.isEmpty() || remembered(key.get(), () -> !goes(objects.at(key.get())));
  }

  private boolean goes(Optional<ApiObject> object) throws E2dException {
    return object.isPresent() && of(object.get()).isPresent();
  }

  private boolean hasOwnerIfAny(ApiObject object) throws E2dException {
    List<ObjectMeta.Owner> owners = object.owners();
    for (ObjectMeta.Owner owner : owners) {
      StateChoice.Work<Boolean> stays =
          () -> {
            Optional<ApiObject> found = relations.find(owner, object, objects);
            return found.filter(it -> it.hasUid(owner.uid())).isPresent() && !goes(found);
          };
      if (remembered(List.of(object.id().root(), object.id().namespace(), owner), stays)) {
        return true;
      }
    }
    return owners.isEmpty();
  }

  private boolean remembered(Object question, StateChoice.Work<Boolean> work) throws E2dException {
    Boolean answer = known.get(question);
    if (answer == null) {
      answer = work.run();
      if (known.size() == MAX_KNOWN) {
        known.clear();
      }
      known.put(question, answer);
    }
    return answer;
  }

  private boolean isSurplus(ApiObject object) throws E2dException {
    if (object.origin() == Origin.RETURNING
        && relations.isReplaced(object)
        && present.at(object.key()).filter(it -> it.owners().equals(object.owners())).isEmpty()) {
      return true;
    }
    Optional<Bytes> set = Workloads.setOf(object);
    return set.isPresent()
        && objects.at(set.get()).filter(it -> Workloads.condemns(it, object)).isPresent();
  }

  private boolean lacksNode(ApiObject pod) throws E2dException {
    String node = pod.is(Workloads.PODS) ? pod.fields().text("spec:2.nodeName:10") : "";
    Bytes key = pod.id().other("nodes", "", node).key();
    return !node.isEmpty() && !remembered(key, () -> objects.at(key).isPresent());
  }

  private Optional<DeletionRisk> ofVolume(ApiObject volume) throws E2dException {
    Optional<Storage.Binding> binding = Storage.binding(volume);
    Optional<Bytes> key =
        volume.isEncrypted() ? relations.claimOf(volume) : binding.map(it -> it.claim().key());
    if (key.isEmpty()) {
      return Optional.of(DeletionRisk.ENCRYPTED)
          .filter(any -> volume.isEncrypted() && !relations.keepsAllClaims(volume));
    }
    Optional<ApiObject> claim =
        objects
            .at(key.get())
            .filter(it -> binding.isEmpty() || it.hasUid(binding.get().uid()))
            .filter(it -> Storage.volumeOf(it).orElse(volume.key()).equals(volume.key()));
    if (claim.isEmpty() || goes(claim)) {
      return Optional.of(DeletionRisk.UNCLAIMED);
    }
    if (isInDoubt(claim.get())) {
      return Optional.of(DeletionRisk.ENCRYPTED);
    }
    return isUnsettled(claim.get()) && present.at(volume.key()).isEmpty()
        ? Optional.of(DeletionRisk.UNSETTLED)
        : Optional.empty();
  }

  /**
   * Whether the garbage collector may still consider a restored owner of the PVC deleted. If the
   * collector sees the PVC before that owner, it looks the owner up in its cache of deleted
   * objects. Pausing between the writes is not safe, because the collector may lag longer than any
   * pause.
   */
  private boolean isUnsettled(ApiObject claim) throws E2dException {
    for (ObjectMeta.Owner owner : claim.owners()) {
      if (relations
          .find(owner, claim, objects)
          .filter(it -> it.origin() == Origin.RETURNING && !it.owners().isEmpty())
          .isPresent()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether encryption may hide that the PVC's owner is missing or its namespace is being deleted.
   */
  private boolean isInDoubt(ApiObject claim) throws E2dException {
    Optional<Bytes> namespace = claim.id().namespaceKey();
    return (claim.isEncrypted()
            && claim.origin() == Origin.RETURNING
            && !relations.selectsNamespaceOf(claim))
        || (namespace.isPresent()
            && objects
                .at(namespace.get())
                .filter(it -> it.isEncrypted() && it.origin() == Origin.CHANGED)
                .isPresent());
  }
}
