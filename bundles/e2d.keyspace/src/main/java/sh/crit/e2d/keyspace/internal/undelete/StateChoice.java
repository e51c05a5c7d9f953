package sh.crit.e2d.keyspace.internal.undelete;

import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.keyspace.MassDeletionView;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.keyspace.internal.keys.KeySelection;
import sh.crit.e2d.keyspace.internal.keys.KeyText;
import sh.crit.e2d.keyspace.internal.past.KeyState;
import sh.crit.e2d.keyspace.internal.past.Past;

/** Chooses and reads the earlier state that an undelete restores keys from. */
final class StateChoice {
  /** How many deletions may be skipped as lease expiries, because all of their keys had leases. */
  private static final int MAX_EXPIRIES = 3;

  private static final int SAMPLE = 64;

  private final Past.Reading past;
  private final Undeletion operation;
  private final List<String> notes = new ArrayList<>();
  private String reason = "";

  StateChoice(Past.Reading past, Undeletion operation) {
    this.past = past;
    this.operation = operation;
  }

  /** Returns the state that an interrupted run of the same command used. */
  KeyState resumed(long revision) throws E2dException {
    reason = ", as in the run that was interrupted";
    return read(revision);
  }

  /**
   * Returns the state at the time or revision that the operator entered. If the selected namespace
   * or CRD was being deleted then, returns the state before that deletion.
   */
  KeyState at(String typed) throws E2dException {
    return unmarked(read(past.revision(typed)), operation::isItsContainer);
  }

  /** The state before the last deletion began. */
  KeyState beforeDeletion(List<MassDeletionView> events, LiveKeys live) throws E2dException {
    reason = ", before the last deletion began";
    BackwardChanges changes =
        new BackwardChanges(past, operation.roots(), operation::selects, past.latest());
    Optional<LastDeletion> last = LastDeletion.find(past, changes, operation.isOfOneResource());
    if (last.filter(LastDeletion::isOfContainer).isEmpty() && operation.typed().key().isEmpty()) {
      for (MassDeletionView event : events) {
        if (!event.command().isEmpty() && outweighs(event, last, live)) {
          last.filter(later -> later.before() >= event.lastRevision()).ifPresent(this::mention);
          reason = ", before the last mass deletion began";
          return unmarked(read(event.revisionBefore()), operation::isItsContainer);
        }
      }
    }
    if (last.isEmpty()) {
      return beforeGap(changes.newestGap());
    }
    changes
        .newestGap()
        .filter(gap -> gap.upTo() > last.get().before())
        .ifPresent(gap ->
            notes.add(
                "a later deletion may be among the unknown changes up to revision "
                    + gap.upTo()
                    + ": "
                    + gap.reason()));
    return before(last.get(), MAX_EXPIRIES);
  }

  /** The lines of the plan that explain which state was chosen. */
  List<String> describe(KeyState state) throws E2dException {
    Past.WriteTime time = past.time(Math.min(state.revision() + 1, past.latest()));
    String when =
        time.latest()
            .map(end -> " (until about " + end.truncatedTo(ChronoUnit.SECONDS) + ")")
            .orElse("");
    List<String> lines = new ArrayList<>();
    lines.add(
        "the state is that of revision "
            + state.revision()
            + (state.revision() < past.latest() ? when : "")
            + reason
            + "; it was read from "
            + state.source());
    lines.addAll(notes);
    lines.addAll(past.notes());
    return lines;
  }

  private Optional<LastDeletion> find(long upTo) throws E2dException {
    return LastDeletion.find(
        past,
        new BackwardChanges(past, operation.roots(), operation::selects, upTo),
        operation.isOfOneResource());
  }

  /**
   * Returns the state before a gap in the history. The gap may hide a deletion that etcd compacted
   * before it reached the backup store, and the backup before the gap can still undo that deletion.
   */
  private KeyState beforeGap(Optional<Past.Gap> gap) throws E2dException {
    if (gap.isPresent() && gap.get().upTo() > past.oldest()) {
      KeyState state = read(gap.get().upTo() - 1);
      if (closingOnFailure(state, () -> state.keys().next().isPresent())) {
        reason = ", the last one before unknown changes, because no deletion is known";
        return unmarked(state, operation::isItsContainer);
      }
      state.close();
    }
    throw noDeletion();
  }

  private void mention(LastDeletion later) {
    notes.add("a smaller deletion followed; --at " + later.before() + " undoes only that");
  }

  /**
   * Whether to undo a detected mass deletion instead of the last deletion. Until the mass deletion
   * has been undone, a few keys that were deleted after it must not hide it.
   */
  private boolean outweighs(MassDeletionView event, Optional<LastDeletion> last, LiveKeys live)
      throws E2dException {
    KeySelection scope = scope(event);
    if (last.isEmpty() || last.get().before() < event.lastRevision()) {
      return scope.equals(operation.selection())
          && last.filter(found -> found.before() <= event.revisionBefore()).isEmpty();
    }
    if (last.get().keys() >= event.keys() || !operation.covers(scope)) {
      return false;
    }
    List<Bytes> sample = new ArrayList<>();
    long after = Math.max(event.revisionBefore(), event.lastRevision() - SAMPLE);
    past.changes(
        key -> scope.matches(key) && operation.selects(key),
        after,
        event.lastRevision(),
        (revision, change) -> {
          if (change instanceof EtcdChanges.Delete && sample.size() < SAMPLE) {
            sample.add(change.key());
          }
        });
    return sample.stream().noneMatch(last.get()::includes)
        && Collections.frequency(live.modified(sample), 0L) > sample.size() / 2;
  }

  private static KeySelection scope(MassDeletionView event) {
    return switch (event.scope()) {
      case MassDeletionView.NAMESPACE -> KeySelection.namespace(event.name());
      case MassDeletionView.RESOURCE -> KeySelection.resource(event.name());
      default -> KeySelection.prefix(KeyText.parse(event.name()));
    };
  }

  /**
   * Returns the state before a deletion, and skips deletions that were only lease expiries. Only
   * the state before a deletion shows whether its key had a lease.
   */
  private KeyState before(LastDeletion deletion, int expiries) throws E2dException {
    KeyState state = read(deletion.before());
    Optional<LastDeletion> earlier =
        closingOnFailure(
            state,
            () ->
                expiries > 0 && isExpiry(deletion, state)
                    ? find(deletion.before())
                    : Optional.empty());
    if (earlier.isPresent()) {
      state.close();
      return before(earlier.get(), expiries - 1);
    }
    return unmarked(
        state,
        key ->
            operation.isItsContainer(key)
                || (deletion.includes(key)
                    && (!deletion.isOfContainer() || operation.role(key).isContainer())));
  }

  private static boolean isExpiry(LastDeletion deletion, KeyState state) throws E2dException {
    KeyState.Cursor keys = state.keys();
    for (var key = keys.next(); key.isPresent(); key = keys.next()) {
      if (key.get().lease() == 0 && deletion.includes(key.get().name())) {
        return false;
      }
    }
    return true;
  }

  /**
   * Replaces the state with one from before these objects got a deletionTimestamp, because
   * Kubernetes would otherwise delete them again.
   */
  private KeyState unmarked(KeyState state, Predicate<Bytes> objects) throws E2dException {
    long revision = closingOnFailure(state, () -> beforeMarks(state, objects));
    if (revision == state.revision()) {
      return state;
    }
    reason = ", because the deletion was already under way at revision " + state.revision();
    state.close();
    return read(revision);
  }

  /**
   * Returns the revision before any of these objects got a deletionTimestamp. Keeps the state's
   * revision if going back would lose changes of other objects, as when one object has waited long
   * for a finalizer.
   */
  private long beforeMarks(KeyState state, Predicate<Bytes> objects) throws E2dException {
    KeySample marked = new KeySample();
    long revision = state.revision();
    long newestUnmarked = 0;
    KeyState.Cursor keys = state.keys();
    for (var next = keys.next(); next.isPresent(); next = keys.next()) {
      KeyState.Key key = next.get();
      if (objects.test(key.name()) && ObjectMeta.isTerminating(state.value(key))) {
        marked.add(key.name());
        revision = Math.min(revision, key.modified() - 1);
      } else if (objects.test(key.name())) {
        newestUnmarked = Math.max(newestUnmarked, key.modified());
      }
    }
    BackwardChanges changes =
        new BackwardChanges(past, operation.roots(), marked::contains, state.revision());
    BackwardChanges.Horizon open = any -> !marked.isEmpty();
    for (var step = changes.next(open); step.isPresent(); step = changes.next(open)) {
      if (step.get().kind() != BackwardChanges.Kind.MARKED) {
        marked.remove(step.get().key());
      } else if (marked.contains(step.get().key())) {
        revision = Math.min(revision, step.get().revision() - 1);
      }
    }
    return revision < newestUnmarked ? state.revision() : revision;
  }

  private KeyState read(long revision) throws E2dException {
    return past.stateAtOrBefore(operation::selects, revision);
  }

  private E2dException noDeletion() throws E2dException {
    Operation.Undelete typed = operation.typed();
    String hint = "; keys with leases do not count";
    if (!typed.resource().isEmpty()) {
      hint = "; use the plural name of a resource, and add the group for a custom resource";
    } else if (!typed.namespace().isEmpty()) {
      hint = "; pods, jobs and the like count only with --resource";
    }
    long oldest = past.oldest();
    String since =
        past.time(oldest)
            .latest()
            .map(time -> " (" + time.truncatedTo(ChronoUnit.SECONDS) + ")")
            .orElse("");
    return new E2dException(
        ErrorCode.NOT_FOUND,
        Undeletion.OPERATION,
        "",
        "no deletion is known for "
            + KeyNames.quote(operation.selection().arguments())
            + " from revision "
            + oldest
            + since
            + " to "
            + past.latest()
            + hint
            + operation.selection().hintIfEmpty().map(more -> "; " + more).orElse("")
            + (oldest > 1
                ? ". An earlier deletion is outside the history, and needs an older backup"
                : "")
            + (oldest < past.latest() ? ". --at selects any state in the history" : "")
            + past.notes().stream().map(note -> "; " + note).collect(Collectors.joining()));
  }

  /** A computation that may throw E2dException. */
  interface Work<T> {
    T run() throws E2dException;
  }

  static <T> T closingOnFailure(KeyState state, Work<T> work) throws E2dException {
    try {
      return work.run();
    } catch (E2dException | RuntimeException e) {
      state.close();
      throw e;
    }
  }
}
