package sh.crit.e2d.keyspace.internal.deletions;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;

/**
 * Tracks teardowns, in which Kubernetes deletes a namespace or a CRD with its contents. Kubernetes
 * first marks the namespace or CRD object for deletion, then deletes the contents with long pauses,
 * and deletes that object last. A teardown begins at the write that sets the mark, because
 * Kubernetes would delete everything again if a state with the mark were restored.
 */
final class Teardowns {
  /** The minimum number of keys in a reported teardown. An unused namespace has three keys. */
  private static final int MIN_KEYS = 10;

  private static final int MAX = 1024;

  /**
   * How long a teardown may be idle. This is long, because a finalizer can block the deletion until
   * someone removes the finalizer.
   */
  private static final Duration STUCK = Duration.ofDays(1);

  /**
   * How long a suspected teardown may be idle. A teardown is only suspected if the written value is
   * encrypted, so that the deletion mark cannot be seen.
   */
  private static final Duration SUSPECTED = Duration.ofMinutes(2);

  private final Map<DeletionScope, Teardown> open = new LinkedHashMap<>();

  /** Whether a namespace or a CRD is marked for deletion. */
  enum Mark {
    ABSENT,
    PRESENT,
    /** The mark cannot be seen, because the value is encrypted. */
    UNKNOWN;

    /**
     * Looks for the deletion mark in a stored value. A CRD is JSON, and is marked by its
     * deletionTimestamp. A namespace is protobuf, and is marked by the phase Terminating.
     */
    static Mark in(Bytes value) {
      String text = new String(value.toArray(), StandardCharsets.ISO_8859_1);
      if (text.startsWith("{")) {
        return text.contains("\"deletionTimestamp\":\"") ? PRESENT : ABSENT;
      } else if (text.startsWith("k8s\0")) {
        return text.contains("\n\013Terminating") ? PRESENT : ABSENT;
      }
      return UNKNOWN;
    }
  }

  private static final class Teardown {
    DeletionScope scope;
    DeletedKeys keys;
    boolean certain;

    /** How many of the deleted keys are of kinds that controllers do not routinely delete. */
    long lasting;

    Optional<MassDeletion> result() {
      boolean mass = certain ? keys.count() >= MIN_KEYS : lasting >= DeletedKeys.MANY;
      return mass ? Optional.of(new MassDeletion(scope, keys)) : Optional.empty();
    }
  }

  /**
   * Handles a write of a namespace or CRD object, which may begin or end a teardown. {@code none}
   * has a key count of zero, and only carries the write's revision and time.
   */
  void written(DeletionScope scope, Mark mark, DeletedKeys none, Consumer<MassDeletion> ended) {
    if (mark == Mark.ABSENT) {
      end(scope, ended);
    } else if (!open.containsKey(scope)) {
      Teardown teardown = new Teardown();
      teardown.scope = scope;
      teardown.keys = none;
      teardown.certain = mark == Mark.PRESENT;
      open.put(scope, teardown);
      if (open.size() > MAX) {
        end(open.keySet().iterator().next(), ended);
      }
    }
  }

  /**
   * Ends a suspected teardown when an object is created in its scope, because Kubernetes creates
   * nothing in a scope that it is deleting.
   */
  void created(KubernetesKey object, Consumer<MassDeletion> ended) {
    for (DeletionScope scope : DeletionScope.of(object)) {
      if (open.containsKey(scope) && !open.get(scope).certain) {
        end(scope, ended);
      }
    }
  }

  /**
   * Adds a deleted object to the teardowns that it is part of, and returns whether there are any.
   */
  boolean take(
      KubernetesKey object, DeletedKeys key, boolean lasting, Consumer<MassDeletion> ended) {
    List<Teardown> affected =
        DeletionScope.of(object).stream().map(open::get).filter(Objects::nonNull).toList();
    for (Teardown teardown : affected) {
      teardown.keys = teardown.keys.plus(key);
      teardown.lasting += lasting ? key.count() : 0;
      if (DeletionScope.definedBy(object).equals(Optional.of(teardown.scope))) {
        teardown.certain = true;
        end(teardown.scope, ended);
      }
    }
    return !affected.isEmpty();
  }

  void settle(long now, Consumer<MassDeletion> ended) {
    for (Teardown teardown : List.copyOf(open.values())) {
      if (teardown.keys.isOlderThan(teardown.certain ? STUCK : SUSPECTED, now)) {
        end(teardown.scope, ended);
      }
    }
  }

  private void end(DeletionScope scope, Consumer<MassDeletion> ended) {
    Optional.ofNullable(open.remove(scope)).flatMap(Teardown::result).ifPresent(ended);
  }

  Stream<MassDeletion> underWay() {
    return open.values().stream().flatMap(teardown -> teardown.result().stream());
  }
}
