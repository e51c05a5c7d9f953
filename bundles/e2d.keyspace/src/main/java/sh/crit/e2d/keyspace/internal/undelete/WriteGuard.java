package sh.crit.e2d.keyspace.internal.undelete;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdKeys;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;
import sh.crit.e2d.keyspace.internal.undelete.ApiObject.Lookup;
import sh.crit.e2d.keyspace.internal.undelete.ApiObject.Origin;
import sh.crit.e2d.keyspace.internal.undelete.WriteOrder.Write;

/**
 * Repeats the decisive safety checks of an undelete's review just before each transaction, because
 * the cluster keeps changing while the undelete runs.
 */
final class WriteGuard {
  private final Survey survey;
  private final Relations relations;
  private final long reviewed;

  /** The keys that other clients have created in place of those being restored. */
  private final KeySample taken = new KeySample();

  /**
   * For each object to be replaced, by its index, a hash of the fields that the review relied on.
   */
  private int[] seen = new int[0];

  WriteGuard(Survey survey, Relations relations, long reviewed) {
    this.survey = survey;
    this.relations = relations;
    this.reviewed = reviewed;
  }

  /** Records the current version of an object that is to be replaced. */
  void remember(int place, ApiObject present) {
    if (seen.length == 0) {
      seen = new int[survey.keys()];
    }
    seen[place] = fingerprint(present);
  }

  /** Records that an object was not restored. */
  void miss(Write write) {
    taken.add(write.key().name());
    if (Storage.isClaim(write.object())) {
      relations.doubtClaims();
    }
  }

  /** Returns a predictor for the cluster as it will be once these pending entries are written. */
  DeletionPredictor fate(LiveKeys live, Map<Bytes, EtcdKeys.Entry> entries) {
    Lookup objects =
        key -> {
          Optional<EtcdKeys.Entry> entry =
              entries.containsKey(key) ? Optional.of(entries.get(key)) : live.get(key);
          return entry.flatMap(it -> object(key, it.value()));
        };
    return new DeletionPredictor(objects, objects, relations);
  }

  /** Whether it is still safe to write this value, which replaces {@code now} if the key exists. */
  boolean allows(Write write, Bytes value, Optional<EtcdKeys.Entry> now, DeletionPredictor fate)
      throws E2dException {
    Optional<ApiObject> object = object(write.key().name(), value).filter(it -> !it.isForeign());
    // A namespace is always allowed, because its controller keeps changing it until its deletion is
    // cancelled.
    if (object.isEmpty() || object.get().is(KubernetesKey.NAMESPACES)) {
      return true;
    }
    if (now.isPresent() && now.get().modified() > reviewed) {
      ApiObject present = object(now.get().key(), now.get().value()).orElseThrow();
      if (present.isEncrypted()
          || seen.length == 0
          || seen[write.place()] != fingerprint(present)) {
        return false;
      }
    }
    return !(now.isPresent() || DeletionPredictor.hasConsequences(object.get()))
        || fate.of(object.get()).isEmpty();
  }

  private Optional<ApiObject> object(Bytes key, Bytes value) {
    Origin origin = taken.contains(key) ? Origin.LATER : Origin.UNCHANGED;
    return survey.roots().object(key).map(id -> ApiObject.of(key, id, value, origin));
  }

  private static int fingerprint(ApiObject object) {
    return Objects.hash(object.uid(), object.spec(), object.owners(), Storage.volumeOf(object));
  }
}
