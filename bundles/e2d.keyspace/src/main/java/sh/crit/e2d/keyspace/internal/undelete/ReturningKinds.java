package sh.crit.e2d.keyspace.internal.undelete;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;
import sh.crit.e2d.keyspace.internal.undelete.ApiObject.Lookup;
import sh.crit.e2d.keyspace.internal.values.Fields;

/**
 * The kinds whose CRDs an undelete restores. The garbage collector leaves an object alone while its
 * owner's kind is unknown, so restoring a CRD can make it delete objects whose owners are missing.
 */
final class ReturningKinds {
  private final Map<List<String>, Bytes> definitions = new HashMap<>();

  /**
   * Records the kind that a restored object defines, if the object is a CRD that does not exist
   * now.
   */
  void add(ApiObject object, Lookup present) throws E2dException {
    if (object.is(KubernetesKey.DEFINITIONS) && present.at(object.key()).isEmpty()) {
      Fields spec = object.fields().first("spec");
      definitions.put(
          List.of(object.id().root(), spec.text("group"), spec.text("names.kind")), object.key());
    }
  }

  /** Refuses if restoring one of these CRDs would get this existing object garbage-collected. */
  void spare(ApiObject object, DeletionPredictor later) throws E2dException {
    for (ObjectMeta.Owner owner : object.owners()) {
      Bytes definition = definitions.get(List.of(object.id().root(), owner.group(), owner.kind()));
      if (definition != null && later.of(object).equals(Optional.of(DeletionRisk.OWNERLESS))) {
        throw Undeletion.refused(
            "with "
                + KeyTally.name(definition)
                + " restored, Kubernetes would delete "
                + object.name()
                + ", whose owner is missing; select the owner too, with --resource and an --at at which it existed, or remove that owner reference first");
      }
    }
  }
}
