package sh.crit.e2d.keyspace.internal.undelete;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;
import sh.crit.e2d.keyspace.internal.keys.KubernetesRoots;
import sh.crit.e2d.keyspace.internal.undelete.ApiObject.Lookup;
import sh.crit.e2d.keyspace.internal.undelete.ApiObject.Origin;

/**
 * Checks what an undelete with --overwrite does to existing objects, and refuses it if Kubernetes
 * would then delete an object.
 *
 * <p>The undelete must not replace a PVC, a volume or a volume snapshot that has since been
 * recreated or bound. It must not change the UID of a pod or of an owner, or write a version that
 * was being deleted or whose owner is gone. It must not lower replicas (even through an
 * autoscaler), a history limit or a Job's time to live. It must not revert the spec of a CRD with
 * newer objects, or of a controller whose pods or operator own PVCs. Nor may it remove a Service's
 * type LoadBalancer, change a pod's node, or bring back a NoExecute taint.
 *
 * <p>Encrypted objects cannot be read, so the worst is assumed: no object's UID is changed if a
 * newer encrypted object might depend on it. This class cannot detect that an encrypted namespace
 * is terminating, or that the owner of an encrypted Secret's previous version is gone.
 */
final class Replacements {
  /** The maximum number of objects whose UID may change, because the plan lists each of them. */
  private static final int MAX_NEW_UIDS = 1000;

  private static final int MAX_OTHER_SPECS = 50_000;
  private static final int MAX_GENERATIONS = 8;

  /** Resources whose content no Kubernetes controller acts on. */
  private static final Set<String> DATA = Set.of("secrets", "configmaps");

  private static final String OTHERWISE = "; omit --overwrite, select other keys, or ";

  /**
   * An existing object that is replaced by a different object with the same name.
   *
   * @param uid the existing object's UID; empty if the object is encrypted
   */
  private record Lost(Bytes key, KubernetesKey id, String uid, long created) {}

  private final List<Lost> lost = new ArrayList<>();
  private final Map<String, Lost> lostByReference = new HashMap<>();
  private final Map<String, Bytes> respecified = new HashMap<>();
  private final Set<Bytes> redefined = new HashSet<>();
  private final KeyTally controlled = new KeyTally();

  /**
   * Checks and records that {@code previous} will overwrite {@code present}.
   *
   * @param sameKey whether the key has existed in etcd without interruption, which shows whether
   *     two encrypted versions are the same object
   */
  void add(ApiObject previous, ApiObject present, long created, boolean sameKey)
      throws E2dException {
    boolean readable = !previous.uid().isEmpty() && !present.uid().isEmpty();
    boolean same = readable ? previous.uid().equals(present.uid()) : sameKey;
    if (previous.isEncrypted() || present.isEncrypted()) {
      checkEncrypted(present, same);
    }
    if (!same) {
      lose(present, created);
    }
    checkStorage(previous, present);
    checkControl(previous, present);
    if (!previous.spec().equals(present.spec()) || present.isEncrypted()) {
      noteOtherSpec(present);
    }
    if (lost.size() > MAX_NEW_UIDS || respecified.size() > MAX_OTHER_SPECS) {
      throw Undeletion.refused(
          "--overwrite would change the UIDs or specs of more objects than one plan can check"
              + OTHERWISE
              + "restore one namespace at a time");
    }
  }

  private static void checkEncrypted(ApiObject present, boolean same) throws E2dException {
    boolean deletes =
        Storage.isEither(present.id())
            || Workloads.isWorkload(present)
            || present.is(KubernetesKey.DEFINITIONS)
            || present.is("horizontalpodautoscalers")
            || present.is("nodes");
    if (deletes || !(same || DATA.contains(present.id().resource()))) {
      throw refused(
          present,
          "which is encrypted, so e2d cannot rule out that Kubernetes deletes something",
          "change it with kubectl");
    }
  }

  private void lose(ApiObject present, long created) throws E2dException {
    if (Storage.isEither(present.id())) {
      throw refused(
          present,
          "which was recreated, so Kubernetes would release its volume and may erase the data",
          "set the volume's policy to Retain and delete the new object first");
    }
    if (present.is(Workloads.PODS)) {
      throw refused(present, "which was recreated and would be killed", "delete it first");
    }
    Lost one = new Lost(present.key(), present.id(), present.uid(), created);
    lost.add(one);
    lostByReference.put(reference(present), one);
  }

  /** Returns the ID by which dependents are matched to this owner: its UID, or else its name. */
  private static String reference(ApiObject owner) {
    KubernetesKey id = owner.id();
    return owner.uid().isEmpty() ? id.root() + id.namespace() + "/" + id.name() : owner.uid();
  }

  private static <T> Optional<T> among(
      Map<String, T> owners, ObjectMeta.Owner owner, ApiObject dependent) {
    String root = dependent.id().root();
    return Stream.of(
            owner.uid(),
            root + dependent.id().namespace() + "/" + owner.name(),
            root + "/" + owner.name())
        .filter(owners::containsKey)
        .findFirst()
        .map(owners::get);
  }

  private static void checkStorage(ApiObject previous, ApiObject present) throws E2dException {
    Optional<?> bound =
        Storage.isVolume(present.id()) ? Storage.binding(present) : Storage.volumeOf(present);
    Optional<?> wasBound =
        Storage.isVolume(previous.id()) ? Storage.binding(previous) : Storage.volumeOf(previous);
    if (bound.isPresent() && !bound.equals(wasBound)) {
      throw refused(
          present,
          "which has since been bound, so Kubernetes may release the volume and erase the data",
          "specify a later state with --at");
    }
    // Refuse to bring back a dropped owner reference, because the garbage collector may remember
    // that owner as deleted even if it was restored.
    if (Storage.isEither(present.id()) && !present.owners().containsAll(previous.owners())) {
      throw refused(
          present,
          "which has since lost an owner reference, so Kubernetes may garbage-collect it and erase the data",
          "specify a later state with --at");
    }
  }

  private static void checkControl(ApiObject previous, ApiObject present) throws E2dException {
    Optional<String> lowered = Workloads.lowered(previous, present);
    if (lowered.isPresent()) {
      throw refused(
          present,
          "and lower its " + lowered.get() + ", so Kubernetes would delete what exceeds that",
          "lower it with kubectl first");
    }
    if (previous.is(Workloads.PODS) && differ(previous, present, "spec:2.nodeName:10")) {
      throw refused(present, "and remove it from its node, which would kill it", "delete it first");
    }
    String type = "spec:2.type:4";
    if (previous.is("services")
        && present.fields().text(type).equals("LoadBalancer")
        && differ(previous, present, type)) {
      throw refused(
          present,
          "so that Kubernetes would delete its load balancer",
          "change its type with kubectl first");
    }
    if (previous.is("nodes") && !evictions(present).containsAll(evictions(previous))) {
      throw refused(
          present,
          "and restore a taint for which Kubernetes evicts pods",
          "drain and taint the node first");
    }
  }

  private static boolean differ(ApiObject previous, ApiObject present, String path) {
    return !previous.fields().text(path).equals(present.fields().text(path));
  }

  private static List<String> evictions(ApiObject node) {
    return node.fields().all("spec:2.taints:5").stream()
        .filter(taint -> taint.text("effect:3").equals("NoExecute"))
        .map(taint -> taint.text("key:1") + "=" + taint.text("value:2"))
        .toList();
  }

  private void noteOtherSpec(ApiObject present) {
    if (present.is(KubernetesKey.DEFINITIONS)) {
      redefined.add(present.key());
    } else if (present.isCustom()) {
      respecified.put(reference(present), present.key());
    } else if (Workloads.isWorkload(present)) {
      respecified.put(reference(present), present.key());
      controlled.add(present.key());
    }
  }

  /**
   * Whether a UID change may affect objects in other namespaces, or objects of an aggregated API
   * server, which has its own key prefix.
   */
  boolean reachesFar(KubernetesRoots roots) {
    return lost.stream()
        .anyMatch(one -> one.id().namespace().isEmpty() || roots.found().size() > 1);
  }

  /**
   * Refuses if the replacements would make Kubernetes delete this existing object. That applies
   * even if the object is replaced too, because Kubernetes may be faster than the undelete. Call
   * this after all replacements have been added.
   */
  void requireSurvives(ApiObject object, long modified, boolean replaced) throws E2dException {
    for (ObjectMeta.Owner owner : object.owners()) {
      Optional<Lost> one = among(lostByReference, owner, object);
      if (one.isPresent()) {
        throw disowned(one.get(), "would delete " + object.name() + ", which it owns");
      }
    }
    if (object.isEncrypted() && !(replaced && DATA.contains(object.id().resource()))) {
      spareEncrypted(object, modified);
    }
    Optional<Bytes> definition = object.id().definitionKey().filter(redefined::contains);
    if (definition.isPresent() && !replaced && object.origin() != Origin.UNCHANGED) {
      throw refused(
          definition.get(),
          "whose previous schema would make Kubernetes drop fields of " + object.name(),
          "apply the previous definition with kubectl");
    }
  }

  /**
   * Refuses if an encrypted object may depend on a replaced owner. The object can refer to an owner
   * only if it was written after that owner's creation.
   */
  private void spareEncrypted(ApiObject object, long modified) throws E2dException {
    for (Lost one : lost) {
      String namespace = one.id().namespace();
      if (modified >= one.created()
          && one.id().root().equals(object.id().root())
          && !one.key().equals(object.key())
          && (namespace.isEmpty() || namespace.equals(object.id().namespace()))) {
        throw disowned(one, "may delete " + object.name() + ", whose owners are encrypted");
      }
    }
  }

  /**
   * Refuses if the spec of a direct or indirect owner of this PVC is reverted. A controller may
   * then replace the pod that owns the PVC, or an operator may delete the PVC.
   */
  void spareClaim(ApiObject claim, Relations relations, Lookup objects) throws E2dException {
    List<ApiObject> generation = List.of(claim);
    for (int depth = 0; depth < MAX_GENERATIONS && !respecified.isEmpty(); depth++) {
      List<ApiObject> above = new ArrayList<>();
      for (ApiObject object : generation) {
        for (ObjectMeta.Owner owner : object.owners()) {
          // A StatefulSet keeps its own PVCs when it replaces pods.
          boolean kept = depth == 0 && owner.kind().equals("StatefulSet");
          Optional<Bytes> changed = among(respecified, owner, object);
          if (changed.isPresent() && !kept) {
            throw refused(
                changed.get(),
                "whose previous spec may make its controller delete "
                    + claim.name()
                    + " with the data",
                "change it with kubectl");
          }
          relations.find(owner, object, objects).ifPresent(above::add);
        }
      }
      generation = above;
    }
  }

  /** Returns a line of the plan for each object whose UID changes. */
  List<String> newUids() {
    return lost.stream()
        .map(one ->
            (one.uid().isEmpty() ? "probably changes" : "changes")
                + " the UID of "
                + KeyTally.name(one.key())
                + ", which was recreated"
                + (one.id().resource().equals("serviceaccounts")
                    ? "; the tokens of its pods become invalid"
                    : ""))
        .toList();
  }

  void tell(List<String> lines) {
    controlled.addLine(
        lines,
        "controllers will act on the previous spec of ",
        ", and may replace the pods that run now");
  }

  private static E2dException disowned(Lost owner, String consequence) {
    return refused(
        owner.key(),
        "which was recreated, so Kubernetes " + consequence,
        owner.id().resource().equals(KubernetesKey.NAMESPACES)
            ? "add --resource"
            : "delete the new object first, with kubectl delete --cascade=orphan");
  }

  static E2dException refused(ApiObject present, String cause, String choice) {
    return refused(present.key(), cause, choice);
  }

  private static E2dException refused(Bytes key, String cause, String choice) {
    return Undeletion.refused(
        "--overwrite would replace " + KeyTally.name(key) + ", " + cause + OTHERWISE + choice);
  }
}
