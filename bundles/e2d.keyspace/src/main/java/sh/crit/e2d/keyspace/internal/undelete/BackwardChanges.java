package sh.crit.e2d.keyspace.internal.undelete;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;
import sh.crit.e2d.keyspace.internal.keys.KubernetesRoots;
import sh.crit.e2d.keyspace.internal.past.Past;

/**
 * Reads the changes of some keys from the newest to the oldest, one range of revisions at a time.
 */
final class BackwardChanges {
  private static final long FIRST_STRETCH = 512;
  private static final long MAX_BYTES = 4 << 20;
  private static final Set<String> DELETED_IN_STEPS =
      Set.of(
          KubernetesKey.NAMESPACES,
          KubernetesKey.DEFINITIONS,
          "pods",
          "persistentvolumeclaims",
          "persistentvolumes");

  enum Kind {
    CREATED,
    CHANGED,
    /** Kubernetes has written the object with a deletionTimestamp. */
    MARKED,
    /**
     * An encrypted object has changed. The change may have set a deletionTimestamp, because objects
     * of this resource type get one before they are deleted.
     */
    PERHAPS_MARKED,
    /** A key that is known to have had a lease was deleted. */
    RELEASED,
    DELETED
  }

  record Step(long revision, Bytes key, KeyRole role, Kind kind) {}

  private final Past.Reading past;
  private final KubernetesRoots roots;
  private final Predicate<Bytes> keys;
  private final Deque<Step> steps = new ArrayDeque<>();
  private long unread;
  private long stretch = FIRST_STRETCH;
  private long bytes;
  private boolean overflowed;
  private Optional<Past.Gap> newestGap = Optional.empty();

  BackwardChanges(Past.Reading past, KubernetesRoots roots, Predicate<Bytes> keys, long upTo) {
    this.past = past;
    this.roots = roots;
    this.keys = keys;
    this.unread = upTo;
  }

  /** Limits how far back to read: returns false for a revision that is too old to matter. */
  interface Horizon {
    boolean reaches(long revision) throws E2dException;
  }

  /** Returns the next older change. Some changes of a very large revision are left out. */
  Optional<Step> next(Horizon horizon) throws E2dException {
    while (steps.isEmpty() && unread > 0 && horizon.reaches(unread)) {
      read();
    }
    return !steps.isEmpty() && horizon.reaches(steps.getLast().revision())
        ? Optional.of(steps.removeLast())
        : Optional.empty();
  }

  Optional<Past.Gap> newestGap() {
    return newestGap;
  }

  private void read() throws E2dException {
    long previous = past.beforeRestore(unread);
    long after = Math.max(previous, unread - stretch);
    KeySample leased = new KeySample();
    bytes = 0;
    overflowed = false;
    List<Past.Gap> gaps =
        past.changes(keys, after, unread, (revision, change) -> take(revision, change, leased));
    newestGap = newestGap.or(() -> gaps.stream().reduce((older, newer) -> newer));
    if (overflowed) {
      long first = steps.getFirst().revision();
      stretch = unread - first + 1;
      unread = first - 1;
    } else {
      stretch = after == previous ? FIRST_STRETCH : 2 * stretch;
      unread = !gaps.isEmpty() && after <= past.oldest() ? 0 : after;
    }
  }

  private void take(long revision, EtcdChanges.Change change, KeySample leased) {
    KeyRole role = KeyRole.of(change.key(), roots);
    boolean hadLease = leased.remove(change.key());
    if (change instanceof EtcdChanges.Put put) {
      if (put.lease() != 0) {
        leased.add(put.key());
      }
      add(new Step(revision, put.key(), role, kind(put)));
    } else {
      add(new Step(revision, change.key(), role, hadLease ? Kind.RELEASED : Kind.DELETED));
    }
  }

  private void add(Step step) {
    steps.addLast(step);
    bytes += KeySample.weight(step.key());
    while (bytes > MAX_BYTES && steps.size() > 1) {
      bytes -= KeySample.weight(steps.removeFirst().key());
      overflowed = true;
    }
  }

  private Kind kind(EtcdChanges.Put put) {
    if (put.version() == 1) {
      return Kind.CREATED;
    }
    String resource = roots.object(put.key()).map(KubernetesKey::resource).orElse("");
    return ObjectMeta.of(put.value())
        .map(meta -> meta.terminating() ? Kind.MARKED : Kind.CHANGED)
        .orElse(DELETED_IN_STEPS.contains(resource) ? Kind.PERHAPS_MARKED : Kind.CHANGED);
  }
}
