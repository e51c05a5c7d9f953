package sh.crit.e2d.keyspace.internal.undelete;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.keys.KeyText;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;
import sh.crit.e2d.keyspace.internal.past.KeyState;
import sh.crit.e2d.keyspace.internal.undelete.ApiObject.Origin;
import sh.crit.e2d.keyspace.internal.undelete.WriteOrder.Write;

/**
 * Groups the objects of an undelete into families: an object and everything that it owns, owners
 * first. Kubernetes garbage-collects a dependent whose owner is missing, and an owner's controller
 * replaces missing dependents, both within milliseconds. So an owner and its children should be
 * restored in one transaction. A volume counts as a child of its PVC.
 *
 * <p>Grandchildren and later generations follow in waves, with pauses between them. Otherwise the
 * garbage collector may see a pod before its ReplicaSet, find the ReplicaSet's Deployment in its
 * cache of deleted objects, and delete the ReplicaSet.
 */
final class Families {
  /** The time for controllers to see what has been written. */
  private static final Duration SETTLING = Duration.ofSeconds(1);

  /**
   * The indexes of the last two waves, which write encrypted Secrets and then absent namespaces.
   */
  private static final int SECRETS = 8;

  private static final int NAMESPACES = SECRETS + 1;

  /**
   * The family members that are written together after a pause.
   *
   * @param endangered the objects that both own and are owned, which the garbage collector may have
   *     deleted again; set only for the wave of absent namespaces
   */
  record Wave(Duration pause, Collection<List<Write>> families, List<Write> endangered) {}

  private final List<Write> writes;

  /**
   * The indexes of the writes by UID, or by name if the UID is unreadable or references use none.
   */
  private final Map<String, List<Integer>> known = new HashMap<>();

  private final List<List<String>> references = new ArrayList<>();
  private final BitSet encryptedSecrets = new BitSet();
  private final BitSet unsureClaims = new BitSet();
  private final BitSet owning = new BitSet();
  private final int[] depth;
  private final int[] relative;

  private Families(List<Write> writes) {
    this.writes = writes;
    this.depth = new int[writes.size()];
    this.relative = IntStream.range(0, writes.size()).toArray();
  }

  /** Splits the writes into waves. In a wave, families are ordered by their first members. */
  static List<Wave> of(List<Write> writes, KeyState state) throws E2dException {
    Families families = new Families(writes);
    for (int i = 0; i < writes.size(); i++) {
      Write write = writes.get(i);
      Bytes value = state.value(write.key());
      families.read(i, ApiObject.of(write.key().name(), write.object(), value, Origin.RETURNING));
    }
    return families.grouped();
  }

  private void read(int index, ApiObject stored) {
    KubernetesKey object = stored.id();
    Optional<ObjectMeta> meta = stored.meta();
    String name = object.namespace() + "/" + object.name();
    List<String> owners = new ArrayList<>();
    register(meta.map(ObjectMeta::uid).orElse(name), index);
    for (ObjectMeta.Owner owner : meta.map(ObjectMeta::owners).orElse(List.of())) {
      owners.add(owner.uid());
      owners.add((object.namespace() + "/" + owner.name()).intern());
    }
    // Endpoints belong to the Service of the same name, although they have no owner reference.
    if (object.resource().equals("services")) {
      register("service " + name, index);
    } else if (object.resource().equals("endpoints")) {
      owners.add("service " + name);
    }
    if (Storage.isClaim(object)) {
      register(KeyText.of(stored.key()), index);
      unsureClaims.set(index, meta.isEmpty() || !owners.isEmpty());
    }
    Storage.binding(stored).ifPresent(binding -> owners.add(KeyText.of(binding.claim().key())));
    references.add(List.copyOf(owners));
    encryptedSecrets.set(index, meta.isEmpty() && object.resource().equals("secrets"));
  }

  private void register(String name, int index) {
    if (!name.isEmpty() && !name.equals("/")) {
      known.computeIfAbsent(name, any -> new ArrayList<>(1)).add(index);
    }
  }

  private List<Integer> owners(int index) {
    return references.get(index).stream()
        .flatMap(name -> known.getOrDefault(name, List.of()).stream())
        .toList();
  }

  private List<Wave> grouped() {
    BitSet seen = new BitSet();
    List<Integer> sorted = new ArrayList<>();
    for (int i = 0; i < writes.size(); i++) {
      addAfterOwners(i, seen, sorted);
      for (int owner : owners(i)) {
        int head = head(owner);
        relative[head(i)] = head;
        owning.set(owner);
      }
    }
    Map<Integer, Map<Integer, List<Write>>> waves = new TreeMap<>();
    for (int i : sorted) {
      // An owner outside these writes counts as a generation too, because it may have been restored
      // earlier and still be cached as deleted.
      int least = references.get(i).isEmpty() ? 0 : 1;
      depth[i] = owners(i).stream().mapToInt(owner -> depth[owner] + 1).max().orElse(least);
      waves
          .computeIfAbsent(wave(i), any -> new LinkedHashMap<>())
          .computeIfAbsent(head(i), any -> new ArrayList<>(1))
          .add(writes.get(i));
    }
    return waves.entrySet().stream()
        .map(wave ->
            new Wave(
                pause(wave.getKey()),
                wave.getValue().values(),
                wave.getKey() == NAMESPACES ? endangered() : List.of()))
        .toList();
  }

  private List<Write> endangered() {
    return owning.stream().filter(i -> depth[i] > 0).mapToObj(writes::get).toList();
  }

  /**
   * Returns the wave of an object. An encrypted Secret may have been adopted by an owner that was
   * created later, so it follows the other objects. A volume whose PVC may have an owner is in the
   * last wave, when it is clear whether the garbage collector leaves that PVC alone.
   */
  private int wave(int index) {
    if (Storage.isVolume(writes.get(index).object())
        && owners(index).stream().anyMatch(unsureClaims::get)) {
      return NAMESPACES;
    }
    if (!owning.get(index) && writes.get(index).phase() == WriteOrder.Phase.LAST) {
      return NAMESPACES;
    }
    if (!owning.get(index) && encryptedSecrets.get(index)) {
      return SECRETS;
    }
    return Math.min(Math.max(0, depth[index] - 1), SECRETS - 1);
  }

  private static Duration pause(int wave) {
    return SETTLING.multipliedBy(wave == NAMESPACES ? 2 : Math.min(wave, 1));
  }

  /** Returns the index that represents an object's family (the find operation of union-find). */
  private int head(int index) {
    int at = index;
    while (relative[at] != at) {
      relative[at] = relative[relative[at]];
      at = relative[at];
    }
    return at;
  }

  /**
   * Adds an object after its owners. The depth-first search is iterative, because a chain of owners
   * may be long or cyclic.
   */
  private void addAfterOwners(int index, BitSet seen, List<Integer> sorted) {
    Deque<Integer> path = new ArrayDeque<>(seen.get(index) ? List.of() : List.of(index));
    while (!path.isEmpty()) {
      seen.set(path.peek());
      owners(path.peek()).stream()
          .filter(owner -> !seen.get(owner))
          .findFirst()
          .ifPresentOrElse(path::push, () -> sorted.add(path.pop()));
    }
  }
}
