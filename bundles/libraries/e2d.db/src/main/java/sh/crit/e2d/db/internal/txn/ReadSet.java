package sh.crit.e2d.db.internal.txn;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KeyValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.db.internal.etcd.Requests;
import sh.crit.e2d.db.internal.key.KeyBytes;

/**
 * The reads of a transaction, expressed as etcd compares that fail if the data has changed.
 *
 * <p>A restore brings back older data, so it is not enough to require that no key is newer than the
 * reads. The compares also require revisions to be equal, which is reliable as long as etcd never
 * reuses a revision.
 *
 * <p>A compare on a range cannot detect a deleted key, so every deletion also writes its table's
 * removals key.
 */
final class ReadSet {
  /** Up to this many keys of a range are compared individually, which causes fewer conflicts. */
  private static final int SINGLY = 8;

  /**
   * Limits the number of keys in widened range compares. etcd reads all keys of a compared range,
   * and serves nothing else meanwhile.
   */
  private static final long MAX_COMPARED = 10_000;

  private final SnapshotReader snapshot;

  /** The revision of each key's last change; 0 if the key does not exist. */
  private final Map<ByteString, Long> keys = new LinkedHashMap<>();

  /** The ranges whose keys are all in {@link #keys}, each mapped to the gaps between its keys. */
  private final Map<KeyRange, List<KeyRange>> smallRanges = new LinkedHashMap<>();

  /** The ranges that are compared as a whole, and the removals keys of their tables. */
  private final Set<KeyRange> largeRanges = new LinkedHashSet<>();

  /** The large ranges that were not read completely, so that their newest key is unknown. */
  private final Set<KeyRange> unlisted = new LinkedHashSet<>();

  /** The removals keys of all tables that were read. */
  private final Set<KeyRange> removals = new LinkedHashSet<>();

  /** The most recently modified key that was read in any large range. */
  private KeyValue newest = KeyValue.getDefaultInstance();

  ReadSet(SnapshotReader snapshot) {
    this.snapshot = snapshot;
  }

  boolean isEmpty() {
    return removals.isEmpty();
  }

  boolean holdsKey(ByteString key) {
    return keys.containsKey(key);
  }

  /** Adds a key and the revision of its last change, which is 0 if the key does not exist. */
  void key(OpenTable table, ByteString key, long revision) {
    keys.put(key, revision);
    removals.add(KeyRange.of(table.removals()));
  }

  /** Adds a range with all its keys, in any order. */
  void range(OpenTable table, KeyRange range, List<KeyValue> found) {
    if (range.isSingle()) {
      key(table, range.from(), found.isEmpty() ? 0 : found.get(0).getModRevision());
    } else if (found.size() <= SINGLY) {
      found.forEach(kv -> keys.put(kv.getKey(), kv.getModRevision()));
      smallRanges.put(range, gaps(range, found));
      removals.add(KeyRange.of(table.removals()));
    } else {
      counted(table, range, found, true);
    }
  }

  /**
   * Adds a range that is compared as a whole.
   *
   * @param complete whether {@code found} contains all keys of the range
   */
  void counted(OpenTable table, KeyRange range, List<KeyValue> found, boolean complete) {
    largeRanges.add(range);
    largeRanges.add(KeyRange.of(table.removals()));
    removals.add(KeyRange.of(table.removals()));
    found.forEach(this::seen);
    snapshot.removals(table).ifPresent(this::seen);
    if (!complete) {
      unlisted.add(range);
    }
  }

  private void seen(KeyValue key) {
    if (key.getModRevision() > newest.getModRevision()) {
      newest = key;
    }
  }

  private static List<KeyRange> gaps(KeyRange range, List<KeyValue> found) {
    List<KeyRange> gaps = new ArrayList<>();
    ByteString from = range.from();
    for (ByteString key : found.stream().map(KeyValue::getKey).sorted(KeyBytes.ORDER).toList()) {
      gaps.add(new KeyRange(from, key));
      from = KeyBytes.after(key);
    }
    gaps.add(new KeyRange(from, range.to()));
    gaps.removeIf(KeyRange::isEmpty);
    return gaps;
  }

  /** Returns the compares that cause the fewest conflicts. */
  List<Compare> compares() {
    List<Compare> compares = keyCompares();
    for (List<KeyRange> gaps : smallRanges.values()) {
      gaps.forEach(gap -> compares.add(Requests.unchangedSince(gap.from(), gap.to(), 0)));
    }
    snapshot.newestKeys(List.copyOf(unlisted)).forEach(this::seen);
    compares.addAll(bounded(largeRanges, newest));
    return compares;
  }

  private List<Compare> keyCompares() {
    List<Compare> compares = new ArrayList<>();
    keys.forEach((key, changed) -> compares.add(Requests.changedAt(key, changed)));
    return compares;
  }

  /**
   * Returns fewer compares that cover wider ranges, and so cause more conflicts.
   *
   * @param most the maximum number of compares
   * @param others the commit's other compares
   * @return empty if etcd would have to read too many keys to evaluate the compares
   */
  Optional<List<Compare>> widerCompares(int most, Set<Compare> others) {
    List<KeyRange> all = new ArrayList<>(smallRanges.keySet());
    all.addAll(largeRanges);
    long reads = all.size() + keyCompares().stream().filter(one -> !others.contains(one)).count();
    keys.keySet().forEach(key -> all.add(KeyRange.of(key)));
    // Check how many keys etcd would read only if one compare per read already exceeds the maximum.
    // The extra compares for gaps and for the newest key must never cause a transaction to be
    // refused.
    if (most < 2 || (reads > most && !isCheapToJoin(all, most))) {
      return Optional.empty();
    }
    all.addAll(removals);
    List<KeyRange> wider = KeyRange.joined(all, most - 1);
    KeyValue newestOfAll =
        snapshot.newestKeys(wider).stream()
            .max(Comparator.comparingLong(KeyValue::getModRevision))
            .orElse(KeyValue.getDefaultInstance());
    return Optional.of(bounded(wider, newestOfAll));
  }

  private boolean isCheapToJoin(List<KeyRange> ranges, int most) {
    List<KeyRange> data = ranges.stream().filter(range -> !removals.contains(range)).toList();
    return most > removals.size()
        && snapshot.count(KeyRange.joined(data, most - removals.size())) <= MAX_COMPARED;
  }

  /**
   * Returns compares that require that the newest key of the ranges is unchanged, and that no key
   * is newer. The first condition proves that etcd's history still contains that key's revision.
   * The second proves that the ranges have not changed since. That includes deletions, because the
   * ranges contain the removals keys.
   *
   * @param newest the most recently modified key; its revision is 0 if the ranges are empty
   */
  private static List<Compare> bounded(Collection<KeyRange> ranges, KeyValue newest) {
    long revision = newest.getModRevision();
    List<Compare> compares = new ArrayList<>();
    if (revision > 0) {
      compares.add(Requests.changedAt(newest.getKey(), revision));
    }
    for (KeyRange range : ranges) {
      if (!range.isSingle()) {
        compares.add(Requests.unchangedSince(range.from(), range.to(), revision));
      } else if (!range.from().equals(newest.getKey())) {
        compares.add(Requests.unchangedSince(range.from(), revision));
      }
    }
    return compares;
  }
}
