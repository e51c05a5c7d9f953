package sh.crit.e2d.keyspace.internal.undelete;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.past.Past;
import sh.crit.e2d.keyspace.internal.undelete.BackwardChanges.Kind;
import sh.crit.e2d.keyspace.internal.undelete.BackwardChanges.Step;

/**
 * The newest deletion among the selected keys, traced back to the revision at which it began.
 *
 * <p>Keys that were deleted with short pauses between them count as one deletion. The search stops
 * at the creation of any deleted key, because an earlier state would lack that key. The deletion of
 * a namespace or a CRD begins exactly when Kubernetes marks it with a deletionTimestamp.
 */
final class LastDeletion {
  private static final Duration PAUSE = Duration.ofSeconds(30);

  /**
   * The longer pause that is allowed between an object's deletionTimestamp and its removal, for
   * grace periods and finalizers.
   */
  private static final Duration GRACE = Duration.ofMinutes(2);

  /**
   * If times are unknown, revisions further apart than this count as separated by too long a pause.
   */
  private static final long PAUSE_REVISIONS = 1000;

  private static final long MAX_STRIDE = 512;

  private final Past.Reading past;
  private final boolean withTransient;
  private final KeySample deleted = new KeySample();

  /** The deleted objects whose last version without a deletionTimestamp has not been read yet. */
  private final KeySample unsettled = new KeySample();

  private final KeySample markedContainers = new KeySample();
  private long keys;
  private long first;
  private long firstMarkOfContainer;

  /**
   * For each pause length, the oldest revision known to be at most that long before {@code first}.
   */
  private final Map<Duration, Long> near = new HashMap<>();

  /** For each pause length, the value of {@code first} when a longer pause was found before it. */
  private final Map<Duration, Long> ended = new HashMap<>();

  private boolean guessed;

  private LastDeletion(Past.Reading past, boolean withTransient) {
    this.past = past;
    this.withTransient = withTransient;
  }

  /**
   * Finds the newest deletion among these changes.
   *
   * @param withTransient whether deletions of short-lived objects, such as pods, count too
   */
  static Optional<LastDeletion> find(
      Past.Reading past, BackwardChanges changes, boolean withTransient) throws E2dException {
    LastDeletion deletion = new LastDeletion(past, withTransient);

    Optional<Step> step = changes.next(deletion::reaches);
    while (step.isPresent() && deletion.goesOnBefore(step.get())) {
      step = changes.next(deletion::reaches);
    }

    return deletion.first == 0 ? Optional.empty() : Optional.of(deletion);
  }

  /** The last revision before the deletion began. */
  long before() {
    return (isOfContainer() ? firstMarkOfContainer : first) - 1;
  }

  /** The approximate number of deleted keys. */
  long keys() {
    return keys;
  }

  boolean isOfContainer() {
    return firstMarkOfContainer != 0;
  }

  /**
   * Whether a key is known to have been deleted, or marked for deletion, as part of this deletion.
   */
  boolean includes(Bytes key) {
    return deleted.contains(key);
  }

  private boolean reaches(long revision) throws E2dException {
    return first == 0 || isWithin(revision, unsettled.isEmpty() ? PAUSE : GRACE);
  }

  /**
   * Whether a revision is at most {@code pause} before the start of the deletion. Results are
   * cached for whole ranges of revisions, because a time may have to be read from the backup store.
   */
  private boolean isWithin(long revision, Duration pause) throws E2dException {
    if (revision >= Math.min(first, near.getOrDefault(pause, first))) {
      return true;
    }
    if (ended.getOrDefault(pause, 0L) == first || !isSoonBefore(revision, pause)) {
      ended.put(pause, first);
      return false;
    }
    long reach = revision;
    for (long stride = 8;
        stride <= MAX_STRIDE && reach > stride && isSoonBefore(reach - stride, pause);
        stride *= 8) {
      reach -= stride;
    }
    near.put(pause, reach);
    return true;
  }

  private boolean isSoonBefore(long revision, Duration pause) throws E2dException {
    Optional<Instant> earlier = past.time(revision).latest();
    Optional<Instant> later = past.time(first).earliest();
    return (earlier.isPresent() && later.isPresent())
        ? !earlier.get().plus(pause).isBefore(later.get())
        : first - revision <= PAUSE_REVISIONS;
  }

  private boolean goesOnBefore(Step step) throws E2dException {
    KeyRole role = step.role();
    return switch (step.kind()) {
      case DELETED -> {
        takeDeletion(step, role);
        yield true;
      }
      case RELEASED -> {
        // Include a leased key that was deleted just before the others, because it may be part of
        // the same deletion. It is restored if its lease is still alive.
        first =
            step.revision() == first - 1 && isWithin(step.revision(), PAUSE)
                ? step.revision()
                : first;
        yield true;
      }
      case MARKED, PERHAPS_MARKED -> {
        takeMark(step, role);
        yield true;
      }
      case CREATED, CHANGED -> goesOnBeforeWrite(step);
    };
  }

  private void takeDeletion(Step step, KeyRole role) throws E2dException {
    boolean counts = withTransient || role != KeyRole.TRANSIENT;
    if (isOfContainer() || (counts && (first == 0 || isWithin(step.revision(), PAUSE)))) {
      keys++;
      include(step, role);
    }
  }

  private void takeMark(Step step, KeyRole role) {
    boolean certain = step.kind() == Kind.MARKED;
    boolean underWay = certain && (role.isContainer() || (withTransient && first == 0));
    if (underWay || unsettled.contains(step.key())) {
      include(step, role);
      if (role.isContainer()) {
        markedContainers.add(step.key());
        firstMarkOfContainer = step.revision();
        guessed |= !certain;
      }
    }
  }

  private void include(Step step, KeyRole role) {
    first = step.revision();

    deleted.add(step.key());
    if (role != KeyRole.PLAIN) {
      unsettled.add(step.key());
    }
  }

  private boolean goesOnBeforeWrite(Step step) {
    unsettled.remove(step.key());
    if (markedContainers.remove(step.key())) {
      return !markedContainers.isEmpty();
    }
    // Continue past a creation if the namespace or CRD is known to have been terminating, because
    // an API server may still admit an object just after the deletionTimestamp is set.
    boolean certainlyMarked = isOfContainer() && !guessed;
    return certainlyMarked || step.kind() != Kind.CREATED || !deleted.contains(step.key());
  }
}
