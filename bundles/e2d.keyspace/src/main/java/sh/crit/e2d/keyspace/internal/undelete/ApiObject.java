package sh.crit.e2d.keyspace.internal.undelete;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;
import sh.crit.e2d.keyspace.internal.values.Fields;

/**
 * One version of a Kubernetes object.
 *
 * @param meta the object's metadata; empty if the value is encrypted or is not an object
 */
record ApiObject(
    Bytes key,
    KubernetesKey id,
    Bytes value,
    Fields fields,
    Optional<ObjectMeta> meta,
    Origin origin) {
  private static final String ACCOUNT = "kubernetes.io/service-account.";

  /** How an object relates to the earlier state of the keys that the undelete restores. */
  enum Origin {
    /** The object is being restored from that state. */
    RETURNING,
    /** The object existed in that state, and is unchanged since. */
    UNCHANGED,
    /** The object existed in that state, and was written since. */
    CHANGED,
    /** The object was created after that state. */
    LATER
  }

  /** Looks up objects by their etcd keys. */
  interface Lookup {
    Optional<ApiObject> at(Bytes key) throws E2dException;
  }

  static ApiObject of(Bytes key, KubernetesKey id, Bytes value, Origin origin) {
    Fields fields = Fields.of(value);
    return new ApiObject(key, id, value, fields, ObjectMeta.of(fields), origin);
  }

  boolean is(String resource) {
    return id.resource().equals(resource);
  }

  /** Whether the object is a custom resource. */
  boolean isCustom() {
    return id.resource().contains(".");
  }

  /** Returns the object's etcd key, quoted for use in a message. */
  String name() {
    return KeyTally.name(key);
  }

  /**
   * Whether the API server wrote the value, but e2d cannot read it, which is taken as encryption.
   */
  boolean isEncrypted() {
    return meta.isEmpty() && Fields.hasSignature(value);
  }

  /**
   * Whether another application wrote the value, under a key that only looks like a Kubernetes key.
   */
  boolean isForeign() {
    return meta.isEmpty() && !Fields.hasSignature(value);
  }

  /** Returns the object's UID; empty if it cannot be read. */
  String uid() {
    return meta.map(ObjectMeta::uid).orElse("");
  }

  /**
   * Whether a reference with this UID points to this object. If the object's UID cannot be read,
   * any UID matches, unless the object was created after the restored state.
   */
  boolean hasUid(String uid) {
    return uid().isEmpty() ? origin != Origin.LATER : uid().equals(uid);
  }

  boolean isTerminating() {
    return meta.filter(ObjectMeta::terminating).isPresent();
  }

  /**
   * Returns the object's owners. A service account counts as the owner of its token Secrets,
   * because Kubernetes deletes them with the account.
   */
  List<ObjectMeta.Owner> owners() {
    List<ObjectMeta.Owner> owners = meta.map(ObjectMeta::owners).orElse(List.of());
    Map<String, String> notes = is("secrets") ? fields.map("metadata:1.annotations:12") : Map.of();
    if (!owners.isEmpty() || !notes.containsKey(ACCOUNT + "uid")) {
      return owners;
    }
    String account = notes.getOrDefault(ACCOUNT + "name", "");
    return List.of(
        new ObjectMeta.Owner("v1", "ServiceAccount", account, notes.get(ACCOUNT + "uid")));
  }

  /** Returns the raw bytes of the object's spec, for comparisons. */
  ByteBuffer spec() {
    return fields.bytes("spec:2");
  }
}
