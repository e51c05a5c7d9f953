package sh.crit.e2d.keyspace.internal.undelete;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;
import sh.crit.e2d.keyspace.internal.keys.KubernetesRoots;
import sh.crit.e2d.keyspace.internal.past.Past;
import sh.crit.e2d.keyspace.internal.values.Fields;

/**
 * Reports which encryption keys the API server needs for the restored objects. A single object that
 * the server cannot decrypt makes every list request for that resource fail. The encryption
 * configuration is not in etcd, but a resource's newest value shows which key is in use.
 */
final class EncryptionKeys {
  private static final int MAX_KINDS = 1000;
  private static final Bytes NONE = Bytes.of("identity");

  /** The names of the encryption keys that the restored objects need, by resource. */
  private final Map<KubernetesKey, Set<Bytes>> needed = new LinkedHashMap<>();

  void add(ApiObject object) {
    if (needed.size() < MAX_KINDS && (object.isEncrypted() || object.is("secrets"))) {
      needed
          .computeIfAbsent(resource(object.id()), any -> new LinkedHashSet<>())
          .add(Fields.encryptionKey(object.value()).orElse(NONE));
    }
  }

  List<String> lines(Past.Reading past, KubernetesRoots roots) throws E2dException {
    Map<KubernetesKey, Bytes> newest = new HashMap<>();
    if (!needed.isEmpty()) {
      past.newestFirst((record, value) -> {
        Optional<KubernetesKey> kind = roots.object(record.key()).map(EncryptionKeys::resource);
        if (!record.deletion()
            && kind.filter(it -> needed.containsKey(it) && !newest.containsKey(it)).isPresent()) {
          newest.put(kind.get(), Fields.encryptionKey(value.read()).orElse(NONE));
        }
        return newest.size() < needed.size();
      });
    }
    List<String> lines = new ArrayList<>();
    needed.forEach((kind, keys) ->
        keys.forEach(key -> line(kind, key, newest.getOrDefault(kind, key)).ifPresent(lines::add)));
    return lines;
  }

  private static Optional<String> line(KubernetesKey kind, Bytes key, Bytes newest) {
    String resource = KeyNames.quote(kind.resource());
    String need =
        "the API server needs the encryption key " + KeyTally.name(key) + " for " + resource;
    if (key.equals(newest)) {
      return Optional.of(need + ", and last wrote them with that key")
          .filter(any -> !key.equals(NONE));
    }
    return Optional.of(
        need
            + ", but now writes them with "
            + KeyTally.name(newest)
            + "; if the old key was retired, configure it again first, or every list of "
            + resource
            + " will fail");
  }

  private static KubernetesKey resource(KubernetesKey object) {
    return object.other(object.resource(), "", "");
  }
}
