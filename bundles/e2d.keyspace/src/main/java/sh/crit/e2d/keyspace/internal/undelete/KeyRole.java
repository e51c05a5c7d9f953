package sh.crit.e2d.keyspace.internal.undelete;

import sh.crit.e2d.keyspace.internal.keys.KeySelection;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;
import sh.crit.e2d.spi.etcd.Bytes;

/** How an undeletion treats a key. */
enum KeyRole {
  /** A namespace, whose deletion takes its objects along. */
  NAMESPACE,
  /** The definition of a custom resource, whose deletion takes its objects along. */
  DEFINITION,
  /** An object of a kind that Kubernetes itself deletes all the time. */
  TRANSIENT,
  /** Any other object of Kubernetes. */
  OBJECT,
  /** What e2d or the API server notes about the present. An old value would mislead them. */
  BOOKKEEPING,
  PLAIN;

  private static final Bytes COMPACTION = Bytes.of("compact_rev_key");

  static KeyRole of(Bytes key) {
    if (key.equals(COMPACTION) || KeySelection.isOwn(key.toArray())) {
      return BOOKKEEPING;
    }
    return switch (resource(key)) {
      case "" -> PLAIN;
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

  /** The resource of a key; empty if it is no object of Kubernetes. */
  static String resource(Bytes key) {
    return KubernetesKey.of(key).map(KubernetesKey::resource).orElse("");
  }

  boolean isContainer() {
    return this == NAMESPACE || this == DEFINITION;
  }
}
