package sh.crit.e2d.keyspace.internal.undelete;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.values.Fields;

/**
 * The metadata that decides whether Kubernetes keeps a restored object.
 *
 * @param terminating whether the object has a {@code deletionTimestamp}
 */
record ObjectMeta(String uid, boolean terminating, List<Owner> owners) {
  /** One of the {@code ownerReferences}. */
  record Owner(String apiVersion, String kind, String name, String uid) {
    String group() {
      return groupOf(apiVersion);
    }
  }

  /** Returns the API group of an {@code apiVersion}; empty for the core group. */
  static String groupOf(String apiVersion) {
    return apiVersion.substring(0, Math.max(0, apiVersion.indexOf('/')));
  }

  /** Parses a value in protobuf, JSON or CBOR; empty if it is encrypted or is not an object. */
  static Optional<ObjectMeta> of(Bytes stored) {
    return of(Fields.of(stored));
  }

  static Optional<ObjectMeta> of(Fields object) {
    return object.all("metadata:1").stream()
        .findFirst()
        .map(meta ->
            new ObjectMeta(
                meta.text("uid:5"),
                meta.has("deletionTimestamp:9"),
                meta.all("ownerReferences:13").stream().map(ObjectMeta::owner).toList()));
  }

  /** Whether a value is known to be an object that is being deleted. */
  static boolean isTerminating(Bytes value) {
    return of(value).filter(ObjectMeta::terminating).isPresent();
  }

  private static Owner owner(Fields owner) {
    return new Owner(
        owner.text("apiVersion:5"),
        owner.text("kind:1"),
        owner.text("name:3"),
        owner.text("uid:4"));
  }
}
