package sh.crit.e2d.keyspace.internal.undelete;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;
import sh.crit.e2d.keyspace.internal.keys.KubernetesRoots;
import sh.crit.e2d.keyspace.internal.past.Past;

/** The existing objects that the objects of an undelete may affect or depend on. */
final class Surroundings {
  private final KubernetesRoots roots;
  private final Set<String> touchedRoots = new HashSet<>();
  private final Set<String> namespaces = new HashSet<>();
  private final Set<String> resources = new HashSet<>();
  private final Set<String> groups = new HashSet<>();
  private boolean everywhere;

  Surroundings(Survey survey, Past.Reading past) throws E2dException {
    roots = survey.roots();
    ObjectState previous = ObjectState.returning(survey.state(), roots);
    survey.forEachCandidate(
        (place, key) -> previous.read(key).filter(it -> !it.isForeign()).ifPresent(this::add));
    if (!groups.isEmpty()) {
      addDependents(past);
    }
  }

  private void add(ApiObject object) {
    touchedRoots.add(object.id().root());
    namespaces.add(object.id().namespace());
    Storage.binding(object).ifPresent(binding -> namespaces.add(binding.claim().namespace()));
    everywhere |= object.isEncrypted() && Storage.isVolume(object.id());
    if (object.is("services")) {
      resources.add("services");
    } else if (object.is(KubernetesKey.DEFINITIONS)) {
      resources.add(object.id().name());
      groups.add(object.fields().text("spec.group"));
    }
  }

  /** Adds the namespaces with objects that may be owned by an instance of a restored CRD. */
  private void addDependents(Past.Reading past) throws E2dException {
    past.newestFirst((record, value) -> {
      Optional<String> namespace = roots.object(record.key()).map(KubernetesKey::namespace);
      if (namespace.isPresent()
          && !namespaces.contains(namespace.get())
          && ObjectMeta.of(value.read()).stream()
              .flatMap(meta -> meta.owners().stream())
              .anyMatch(owner -> groups.contains(owner.group()))) {
        namespaces.add(namespace.get());
      }
      return true;
    });
  }

  /** Whether the undelete writes no Kubernetes object. */
  boolean isEmpty() {
    return touchedRoots.isEmpty();
  }

  /** Extends the surroundings to all namespaces of all API servers. */
  void widen() {
    everywhere = true;
    touchedRoots.addAll(roots.found());
  }

  boolean includes(Bytes key) {
    return roots
        .object(key)
        .filter(id -> touchedRoots.contains(id.root()) && !id.resource().equals("events"))
        .filter(id ->
            everywhere
                || id.namespace().isEmpty()
                || namespaces.contains(id.namespace())
                || resources.contains(id.resource()))
        .isPresent();
  }
}
