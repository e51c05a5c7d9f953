package sh.crit.e2d.keyspace.internal.undelete;

import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.keys.KeySelection;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;
import sh.crit.e2d.keyspace.internal.keys.KubernetesRoots;

/** How an undelete treats a key. */
enum KeyRole {
  /** A namespace, whose deletion also deletes its objects. */
  NAMESPACE,
  /** A CRD, whose deletion also deletes its custom objects. */
  DEFINITION,
  /** An object of a kind that Kubernetes itself deletes all the time. */
  TRANSIENT,
  /** Any other Kubernetes object. */
  OBJECT,
  /**
   * A key with internal state of e2d or the API server, which a restored old value would mislead.
   */
  BOOKKEEPING,
  PLAIN;

  private static final Bytes COMPACTION = Bytes.of("compact_rev_key");

  static KeyRole of(Bytes key, KubernetesRoots roots) {
    if (key.equals(COMPACTION) || KeySelection.isOwn(key.toArray())) {
      return BOOKKEEPING;
    }
    return roots.object(key).map(KeyRole::of).orElse(PLAIN);
  }

  static KeyRole of(KubernetesKey object) {
    return switch (object.resource()) {
      case KubernetesKey.NAMESPACES -> NAMESPACE;
      case KubernetesKey.DEFINITIONS -> DEFINITION;
      case "masterleases", "peerserverleases", "ranges" -> BOOKKEEPING;
      case "events",
          "pods",
          "replicasets",
          "jobs",
          "endpointslices",
          "controllerrevisions",
          "leases",
          "certificatesigningrequests",
          "ipaddresses" ->
          TRANSIENT;
      default -> OBJECT;
    };
  }

  boolean isContainer() {
    return this == NAMESPACE || this == DEFINITION;
  }
}
