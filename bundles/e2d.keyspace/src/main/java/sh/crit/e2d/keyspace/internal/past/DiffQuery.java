package sh.crit.e2d.keyspace.internal.past;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.text.TypedTime;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.snapshot.StoredHistory;
import sh.crit.e2d.keyspace.internal.keys.KeySelection;
import sh.crit.e2d.keyspace.internal.past.ChangesView.Kind;

/**
 * Lists the keys whose value or lease differs between two states of etcd. An instance is used only
 * once. If all changes between the states are available, only the changed keys are compared.
 * Otherwise both states are read.
 */
final class DiffQuery {
  private static final int FILTER_BITS = 1 << 23;

  private final PastReading past;
  private final KeyHistory.Question question;
  private final KeySelection keys;
  private final ChangeList list;

  private interface Values {
    Bytes of(KeyState.Key key) throws E2dException;
  }

  DiffQuery(PastReading past, KeyHistory.Question question) throws E2dException {
    this.past = past;
    this.question = question;
    boolean all =
        question.all()
            || (question.key() + question.prefix() + question.namespace() + question.resource())
                .isEmpty();
    keys =
        KeySelection.parse(
            question.key(),
            question.prefix(),
            question.namespace(),
            question.resource(),
            all,
            past::usualRoot);
    list = new ChangeList(question.limit());
  }

  ChangesView answer() throws E2dException {
    long from = past.revision(question.from());
    long to = question.to().isEmpty() ? past.latest() : past.revision(question.to());
    HistoryQuery.requireOrder(from, to);
    if (hasAllChanges(from, to) && compareTouched(from, to)) {
      return view(from, to);
    }
    // Read the later state first, because etcd may compact it while a backup is read.
    try (KeyState after = state(question.to(), to);
        KeyState before = state(question.from(), from)) {
      join(before, after.keys(), after::value, true);
      past.sources()
          .note(
              "not all changes in between are recorded, so two states were compared, and deletions have no times");
      return view(before.revision(), after.revision());
    }
  }

  /**
   * Compares a state from another history, {@code earlier}, with a state from this query's history.
   * The two histories may be unrelated.
   */
  ChangesView since(PastReading earlier) throws E2dException {
    long from = question.from().isEmpty() ? earlier.latest() : earlier.revision(question.from());
    long to = question.to().isEmpty() ? past.latest() : past.revision(question.to());
    try (KeyState after = past.state(keys::matches, to);
        KeyState before = earlier.state(keys::matches, from)) {
      join(before, after.keys(), after::value, true);
    }
    ChangesView view = view(to, to);
    return new ChangesView(
        view.keys(),
        earlier.times().moment(from),
        view.to(),
        view.created(),
        view.changed(),
        view.deleted(),
        view.changes(),
        view.omitted(),
        view.gaps(),
        view.notes());
  }

  private boolean hasAllChanges(long from, long to) throws E2dException {
    PastSources sources = past.sources();
    long compacted = sources.compacted();
    if (from >= compacted) {
      return true;
    }
    long base =
        sources.backups().stream()
            .mapToLong(StoredHistory.FullBackup::revision)
            .filter(revision -> revision <= from)
            .max()
            .orElse(0);
    return sources.reach(base) >= Math.min(to, compacted);
  }

  /**
   * Returns the state at the revision. If the operator typed a time rather than a revision, returns
   * the last known state at or before that revision.
   */
  private KeyState state(String typed, long revision) throws E2dException {
    return TypedTime.isRevision(typed)
        ? past.state(keys::matches, revision)
        : past.stateAtOrBefore(keys::matches, revision);
  }

  /**
   * Compares only the keys that were changed. Returns false, and lists nothing, if the changes turn
   * out to have a gap.
   */
  private boolean compareTouched(long from, long to) throws E2dException {
    BitSet touched = new BitSet(FILTER_BITS);
    try (LastChanges after = new LastChanges(past.sources().node().temporary())) {
      Past.Receiver collector =
          (revision, change) -> {
            touched.set(bit(change.key()));
            after.append(revision, change);
          };
      if (!past.changes(keys::matches, from, to, collector).isEmpty()) {
        return false;
      }
      after.sort();
      if (!touched.isEmpty()) {
        try (KeyState before =
            past.state(key -> touched.get(bit(key)) && keys.matches(key), from)) {
          join(before, after.keys(key -> true), after::value, false);
        }
      }
      return true;
    }
  }

  private static int bit(Bytes key) {
    return Math.floorMod(key.hashCode(), FILTER_BITS);
  }

  /**
   * Compares the earlier and the later keys in key order, and lists the differences.
   *
   * @param whole true if {@code later} has all keys, so that a missing key was deleted; false if it
   *     has only the changed keys
   */
  private void join(KeyState before, KeyState.Cursor later, Values values, boolean whole)
      throws E2dException {
    KeyState.Cursor earlier = before.keys();
    Optional<KeyState.Key> old = earlier.next();
    Optional<KeyState.Key> next = later.next();
    while (old.isPresent() || next.isPresent()) {
      int order = order(old, next);
      if (order >= 0 && !LastChanges.isDeleted(next.orElseThrow())) {
        present(order == 0 ? old : Optional.empty(), before, next.orElseThrow(), values);
      } else if (order == 0 || (order < 0 && whole)) {
        long revision = order == 0 ? next.orElseThrow().modified() : 0;
        list.addKeepingFirst(
            new ChangeList.Row(
                Kind.DELETED,
                old.orElseThrow().name(),
                revision,
                0,
                0,
                Optional.empty(),
                shown(old, before::value)));
      }
      old = order <= 0 ? earlier.next() : old;
      next = order >= 0 ? later.next() : next;
    }
  }

  private static int order(Optional<KeyState.Key> one, Optional<KeyState.Key> other) {
    return one.isPresent() && other.isPresent()
        ? Arrays.compareUnsigned(one.get().name().toArray(), other.get().name().toArray())
        : Boolean.compare(one.isEmpty(), other.isEmpty());
  }

  private void present(Optional<KeyState.Key> old, KeyState before, KeyState.Key key, Values values)
      throws E2dException {
    boolean same =
        old.isPresent()
            && old.get().lease() == key.lease()
            && old.get().size() == key.size()
            && before.value(old.get()).equals(values.of(key));
    if (!same) {
      list.addKeepingFirst(
          new ChangeList.Row(
              old.isPresent() ? Kind.CHANGED : Kind.CREATED,
              key.name(),
              key.modified(),
              key.size(),
              key.lease(),
              shown(Optional.of(key), values),
              shown(old, before::value)));
    }
  }

  private Optional<Bytes> shown(Optional<KeyState.Key> key, Values values) throws E2dException {
    return key.isPresent() && question.values() && !list.isFull()
        ? Optional.of(values.of(key.get()))
        : Optional.empty();
  }

  private ChangesView view(long from, long to) throws E2dException {
    if (list.isFull()) {
      past.sources().note("only the first keys are listed; see others with --limit or --prefix");
    }
    return list.view(past, keys, from, to, List.of());
  }
}
