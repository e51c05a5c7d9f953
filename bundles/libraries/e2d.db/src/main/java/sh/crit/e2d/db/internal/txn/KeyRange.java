package sh.crit.e2d.db.internal.txn;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingInt;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import sh.crit.e2d.db.internal.key.KeyBytes;

/** A range of keys, including {@code from} and excluding {@code to}. */
public record KeyRange(ByteString from, ByteString to) {
  /** Returns the range of one key. */
  public static KeyRange of(ByteString key) {
    return new KeyRange(key, KeyBytes.after(key));
  }

  /** Whether the range contains exactly one key. */
  public boolean isSingle() {
    return to.size() == from.size() + 1 && to.equals(KeyBytes.after(from));
  }

  /** Whether the range contains no key. */
  public boolean isEmpty() {
    return KeyBytes.ORDER.compare(from, to) >= 0;
  }

  /** Whether the range contains the key. */
  public boolean holds(ByteString key) {
    return KeyBytes.ORDER.compare(from, key) <= 0 && KeyBytes.ORDER.compare(key, to) < 0;
  }

  /** Builds a request that counts the keys in the range. */
  public RangeRequest.Builder counted() {
    return RangeRequest.newBuilder().setKey(from).setRangeEnd(to).setCountOnly(true);
  }

  /** Returns the intersection of two ranges. */
  public KeyRange and(KeyRange other) {
    return new KeyRange(
        KeyBytes.ORDER.compare(from, other.from) >= 0 ? from : other.from,
        KeyBytes.ORDER.compare(to, other.to) <= 0 ? to : other.to);
  }

  /**
   * Merges ranges into at most {@code most} ranges, which may also cover keys in between. The
   * neighbours whose keys have the longest common prefix are merged first.
   */
  static List<KeyRange> joined(List<KeyRange> ranges, int most) {
    List<KeyRange> apart = new ArrayList<>();
    for (KeyRange next :
        ranges.stream().sorted(comparing(KeyRange::from, KeyBytes.ORDER)).toList()) {
      KeyRange last = apart.isEmpty() ? null : apart.get(apart.size() - 1);
      if (last != null && KeyBytes.ORDER.compare(next.from, last.to) <= 0) {
        apart.set(apart.size() - 1, last.upTo(next));
      } else {
        apart.add(next);
      }
    }
    Set<Integer> cuts = new HashSet<>();
    IntStream.range(1, apart.size())
        .boxed()
        .sorted(comparingInt(at -> common(apart.get(at - 1).from, apart.get(at).from)))
        .limit(most - 1L)
        .forEach(cuts::add);
    List<KeyRange> joined = new ArrayList<>();
    for (int at = 0; at < apart.size(); at++) {
      if (at == 0 || cuts.contains(at)) {
        joined.add(apart.get(at));
      } else {
        joined.set(joined.size() - 1, joined.get(joined.size() - 1).upTo(apart.get(at)));
      }
    }
    return joined;
  }

  private KeyRange upTo(KeyRange next) {
    return new KeyRange(from, KeyBytes.ORDER.compare(to, next.to) >= 0 ? to : next.to);
  }

  private static int common(ByteString one, ByteString other) {
    int at = 0;
    while (at < one.size() && at < other.size() && one.byteAt(at) == other.byteAt(at)) {
      at++;
    }
    return at;
  }
}
