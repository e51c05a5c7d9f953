package sh.crit.e2d.keyspace.internal.undelete;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdKeys;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.keyspace.internal.keys.KeySelection;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;
import sh.crit.e2d.keyspace.internal.keys.KubernetesRoots;

/**
 * The namespaces and CRDs that the restored objects need, but that the undelete does not restore.
 */
final class Containers {
  private final KubernetesRoots roots;
  private final KeySample keys = new KeySample();

  Containers(Survey survey) throws E2dException {
    roots = survey.roots();
    survey.forEachCandidate((place, key) ->
        roots.object(key.name()).stream()
            .flatMap(object -> Stream.of(object.namespaceKey(), object.definitionKey()))
            .forEach(container -> container.ifPresent(keys::add)));
    survey.forEachCandidate((place, key) -> keys.remove(key.name()));
  }

  /**
   * Returns a warning that lists the needed namespaces and CRDs that do not exist, if there are
   * any.
   *
   * @throws E2dException PRECONDITION_FAILED if a needed namespace or CRD is being deleted
   */
  List<String> check(LiveKeys live) throws E2dException {
    KeyTally missing = new KeyTally();
    for (Bytes key : keys.toList()) {
      Optional<EtcdKeys.Entry> now = live.get(key);
      if (now.isEmpty()) {
        missing.add(key);
      } else if (ObjectMeta.isTerminating(now.get().value())) {
        KubernetesKey id = roots.object(key).orElseThrow();
        KeySelection whole =
            KeyRole.of(id) == KeyRole.NAMESPACE
                ? KeySelection.objects(id.root(), id.name(), "")
                : KeySelection.objects(id.root(), "", id.name());
        throw Undeletion.refused(
            "Kubernetes is still deleting "
                + KeyTally.name(key)
                + ", and would delete the restored objects. Wait until it is gone, or cancel the deletion with "
                + KeyNames.quote("e2d undelete " + whole.arguments() + " --overwrite"));
      }
    }
    List<String> lines = new ArrayList<>();
    missing.addLine(
        lines,
        "the objects lack their namespace or definition, ",
        " that this command does not restore");
    return lines;
  }
}
