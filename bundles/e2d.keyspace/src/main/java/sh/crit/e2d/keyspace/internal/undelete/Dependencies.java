package sh.crit.e2d.keyspace.internal.undelete;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.service.KeyNames;
import sh.crit.e2d.keyspace.internal.keys.KeySelection;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;
import sh.crit.e2d.spi.etcd.Bytes;
import sh.crit.e2d.spi.etcd.EtcdKeys;

/** The namespaces, definitions and owners that returning objects need, and that do not return. */
final class Dependencies {
  private static final int MOST_OWNERS = 2000;

  private final KeySample containers = new KeySample();
  private final Map<Bytes, Set<String>> ownersByKey = new HashMap<>();
  private final Map<String, Wanted> owners = new LinkedHashMap<>();
  private final KeyTally marked = new KeyTally();
  private final KeyTally encrypted = new KeyTally();

  /** An owner, with the keys at which it may be stored, and one of its dependents. */
  private record Wanted(String uid, List<Bytes> keys, Bytes dependent) {}

  /** Notes an object that returns. */
  void add(Bytes key, KubernetesKey object, Bytes value) {
    object.namespaceKey().ifPresent(containers::add);
    object.definitionKey().ifPresent(containers::add);
    Optional<ObjectMeta> meta = ObjectMeta.of(value);
    if (meta.isEmpty()) {
      encrypted.add(key);
      return;
    }
    if (meta.get().terminating()) {
      marked.add(key);
    }
    for (ObjectMeta.Owner owner : meta.get().owners()) {
      if (owners.size() < MOST_OWNERS && !owners.containsKey(owner.uid())) {
        List<Bytes> keys = keys(owner, object.namespace());
        owners.put(owner.uid(), new Wanted(owner.uid(), keys, key));
        keys.forEach(
            each -> ownersByKey.computeIfAbsent(each, any -> new HashSet<>()).add(owner.uid()));
      }
    }
  }

  /** A reference names a kind, whose resource is nearly always its plural. */
  private static List<Bytes> keys(ObjectMeta.Owner owner, String namespace) {
    String kind = owner.kind().toLowerCase(Locale.ROOT);
    String plural =
        kind.equals("endpoints")
            ? kind
            : kind.replaceFirst("(s|x|ch|sh)$", "$1e").replaceFirst("([^aeiou])y$", "$1ie") + "s";
    String group = owner.apiVersion().replaceFirst("/?[^/]*$", "");
    return Stream.of(plural, group.contains(".") ? plural + "." + group : plural)
        .flatMap(
            resource ->
                Stream.of(namespace, "")
                    .map(in -> new KubernetesKey(resource, in, owner.name()).key()))
        .distinct()
        .toList();
  }

  /** Notes that a key is written, after all objects have been added. */
  void provide(Bytes key) {
    containers.remove(key);
    ownersByKey.getOrDefault(key, Set.of()).forEach(owners::remove);
  }

  /**
   * Returns the namespaces and definitions that do not exist.
   *
   * @throws E2dException PRECONDITION_FAILED if one is being deleted
   */
  KeyTally checkContainers(LiveKeys live) throws E2dException {
    KeyTally missing = new KeyTally();
    for (Bytes key : containers.toList()) {
      Optional<EtcdKeys.Entry> now = live.get(key);
      if (now.isEmpty()) {
        missing.add(key);
      } else if (ObjectMeta.isTerminating(now.get().value())) {
        String name = KubernetesKey.of(key).orElseThrow().name();
        KeySelection whole =
            KeyRole.of(key) == KeyRole.NAMESPACE
                ? KeySelection.namespace(name)
                : KeySelection.resource(name);
        throw Undeletion.refused(
            "Kubernetes is still deleting "
                + KeyTally.name(key)
                + ", and would delete what comes back. Wait until it is gone, or end the deletion with "
                + KeyNames.quote("e2d undelete " + whole.arguments() + " --overwrite"));
      }
    }
    return missing;
  }

  /** What the operator must know; fails like {@link #checkContainers}. */
  List<String> warnings(LiveKeys live) throws E2dException {
    List<String> lines = new ArrayList<>();
    checkContainers(live)
        .tell(
            lines,
            "the objects lack their namespace or definition, ",
            " that this order does not bring back");
    KeyTally orphans = new KeyTally();
    for (Wanted owner : owners.values()) {
      if (!exists(owner, live)) {
        orphans.add(owner.dependent());
      }
    }
    orphans.tell(
        lines,
        "Kubernetes may collect at least ",
        " as garbage, because an owner was not found; bring the owners back first");
    marked.tell(
        lines,
        "Kubernetes was already deleting ",
        " in that state, and will go on unless --at names an earlier one");
    if (encrypted.count() > 0) {
      lines.add(
          "the owners of "
              + KeyTally.keys(encrypted.count())
              + " cannot be read, as with encryption; such keys return in the order of their creation");
    }
    return lines;
  }

  private static boolean exists(Wanted owner, LiveKeys live) throws E2dException {
    for (Bytes key : owner.keys()) {
      Optional<EtcdKeys.Entry> now = live.get(key);
      if (now.isPresent()
          && ObjectMeta.of(now.get().value())
              .map(meta -> meta.uid().equals(owner.uid()))
              .orElse(true)) {
        return true;
      }
    }
    return false;
  }
}
