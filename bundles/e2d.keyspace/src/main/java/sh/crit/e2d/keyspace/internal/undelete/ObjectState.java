package sh.crit.e2d.keyspace.internal.undelete;

import java.util.Optional;
import java.util.function.Function;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;
import sh.crit.e2d.keyspace.internal.keys.KubernetesRoots;
import sh.crit.e2d.keyspace.internal.past.KeyState;
import sh.crit.e2d.keyspace.internal.undelete.ApiObject.Lookup;
import sh.crit.e2d.keyspace.internal.undelete.ApiObject.Origin;

/** A view of a sorted key state that decodes its keys as Kubernetes objects. */
record ObjectState(KeyState state, KubernetesRoots roots, Function<KeyState.Key, Origin> origin)
    implements Lookup, AutoCloseable {

  /** Receives objects together with etcd's metadata of their keys. */
  interface Visitor {
    void take(KeyState.Key key, ApiObject object) throws E2dException;
  }

  /** Returns the objects that an undelete restores from a state. */
  static ObjectState returning(KeyState state, KubernetesRoots roots) {
    return new ObjectState(state, roots, key -> Origin.RETURNING);
  }

  /** Returns a view of existing objects, classed as unchanged, changed or new since a revision. */
  static ObjectState present(KeyState state, KubernetesRoots roots, long since) {
    return new ObjectState(
        state,
        roots,
        key -> {
          if (key.created() > since) {
            return Origin.LATER;
          }
          return key.modified() > since ? Origin.CHANGED : Origin.UNCHANGED;
        });
  }

  @Override
  public Optional<ApiObject> at(Bytes name) throws E2dException {
    Optional<KeyState.Key> key = state.find(name);
    return key.isPresent() ? read(key.get()) : Optional.empty();
  }

  Optional<ApiObject> read(KeyState.Key key) throws E2dException {
    Optional<KubernetesKey> id = roots.object(key.name());
    return id.isPresent()
        ? Optional.of(ApiObject.of(key.name(), id.get(), state.value(key), origin.apply(key)))
        : Optional.empty();
  }

  /** Visits the objects that an API server has written, and skips all other keys. */
  void forEach(Visitor visitor) throws E2dException {
    state.forEach((place, key) -> {
      Optional<ApiObject> object = read(key).filter(it -> !it.isForeign());
      if (object.isPresent()) {
        visitor.take(key, object.get());
      }
    });
  }

  @Override
  public void close() {
    state.close();
  }
}
