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
 * Tracks how Kubernetes deletes a namespace or a CRD. Kubernetes marks the defining object for
 * deletion, deletes the contents with long pauses, and deletes that object last. The deletion
 * counts from the time of the mark, because a restored state with the mark would be deleted again.
 */
final class Teardowns {
  /** The minimum size of a reported teardown. An unused namespace has three keys. */
  private static final int MIN_KEYS = 10;

  private static final int MAX = 1024;

  /**
   * How long a teardown may be idle, because a finalizer can block a deletion until it is removed.
   */
  private static final Duration STUCK = Duration.ofDays(1);

  /** For how long an unreadable change is suspected to be the deletion mark. */
  private static final Duration SUSPECTED = Duration.ofMinutes(2);

  private final Map<DeletionScope, Teardown> open = new LinkedHashMap<>();

  /** Whether a namespace or a CRD is marked for deletion. */
  enum Mark {
    ABSENT,
    PRESENT,
    /** The value is encrypted. */
    UNKNOWN;

    /**
     * Finds the mark in a value. CRDs are stored as JSON. Namespaces are protobuf, with their phase
     * as text.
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
   * Handles a write of the object that defines a scope. The write is passed as a deletion of zero
   * keys.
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
