package sh.crit.e2d.keyspace.internal.deletions;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.internal.keyspace.MassDeletionView;
import sh.crit.e2d.keyspace.internal.keys.KeySelection;
import sh.crit.e2d.keyspace.internal.keys.KeyText;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;

/**
 * The group that deleted keys belong to: a namespace, a resource, a prefix, or all keys.
 *
 * @param kind a constant of {@link MassDeletionView}
 * @param name the name of the namespace or resource, or the prefix as a {@link KeyPaths} path
 */
record DeletionScope(String kind, String name) {
  static DeletionScope prefix(String path) {
    return new DeletionScope(path.isEmpty() ? MassDeletionView.ALL : MassDeletionView.PREFIX, path);
  }

  /**
   * Returns the scopes of a Kubernetes object: its resource, its namespace and, if it is itself a
   * namespace or a CRD, the scope that it defines.
   */
  static List<DeletionScope> of(KubernetesKey object) {
    List<DeletionScope> all = new ArrayList<>();
    all.add(new DeletionScope(MassDeletionView.RESOURCE, object.resource()));
    if (!object.namespace().isEmpty()) {
      all.add(new DeletionScope(MassDeletionView.NAMESPACE, object.namespace()));
    }
    definedBy(object).ifPresent(all::add);
    return all;
  }

  /** Returns the scope that an object defines, if it is a namespace or a CRD. */
  static Optional<DeletionScope> definedBy(KubernetesKey object) {
    return switch (object.resource()) {
      case KubernetesKey.NAMESPACES ->
          Optional.of(new DeletionScope(MassDeletionView.NAMESPACE, object.name()));
      case KubernetesKey.DEFINITIONS ->
          Optional.of(new DeletionScope(MassDeletionView.RESOURCE, object.name()));
      default -> Optional.empty();
    };
  }

  boolean isPrefix() {
    return kind.equals(MassDeletionView.PREFIX) || kind.equals(MassDeletionView.ALL);
  }

  String typedName() {
    return isPrefix() ? KeyText.of(KeyPaths.bytes(name)) : name;
  }

  KeySelection selection() {
    return switch (kind) {
      case MassDeletionView.NAMESPACE -> KeySelection.namespace(name);
      case MassDeletionView.RESOURCE -> KeySelection.resource(name);
      default -> KeySelection.prefix(KeyPaths.bytes(name));
    };
  }
}
