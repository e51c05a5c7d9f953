package sh.crit.e2d.etcd.client.internal.changes;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Delete;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;

/**
 * Queries the target etcd before a large revision is applied, to find the changes that can be
 * expressed more compactly. A small request can produce a large revision in two ways: it deletes a
 * range, or it puts keys again with their current values.
 *
 * <p>This class only counts the keys in a range, which etcd answers from its index. It never lists
 * them page by page, because etcd walks the whole rest of a range for each page.
 *
 * @param barriers keys that no range may span
 */
record Shortcuts(UnaryCalls calls, NavigableSet<ByteString> barriers) {

  /** A value up to this size is sent without asking etcd whether it has changed. */
  private static final int SHORT_VALUE = 32;

  /** Keys up to this length are used as range bounds without being shortened. */
  private static final int SHORT_KEY = 256;

  /** A range of keys with an exclusive end; a single key if the end is empty. */
  record Span(ByteString begin, ByteString end) {}

  /**
   * Finds the deletions that can be merged into one range with the preceding deletion, and the puts
   * that leave their key's value unchanged.
   *
   * @param changes consecutive changes; the first serves only as the predecessor of the second
   * @return the indexes of these deletions and puts in {@code changes}
   */
  BitSet find(List<Change> changes) throws E2dException {
    BitSet found = new BitSet();
    List<Integer> asked = new ArrayList<>();
    List<Op> questions = new ArrayList<>();
    int ranges = 0;
    for (int i = 1; i < changes.size(); i++) {
      if (mayExtend(changes.get(i - 1), changes.get(i))) {
        ranges++;
        asked.add(i);
        questions.add(count(key(changes.get(i - 1)), key(changes.get(i))));
      } else if (changes.get(i) instanceof Put put && mayKeepValue(put)) {
        asked.add(i);
        questions.add(hasValue(put));
      }
    }
    if (ranges > 1
        && ranges == changes.size() - 1
        && counted(key(changes.get(0)), key(changes.get(ranges))) == ranges) {
      found.set(1, changes.size());
    } else if (!asked.isEmpty()) {
      TxnResponse answers =
          calls.call(
              client -> client.getKVClient().txn().Then(questions.toArray(Op[]::new)).commit());
      Iterator<GetResponse> counts = answers.getGetResponses().iterator();
      Iterator<TxnResponse> comparisons = answers.getTxnResponses().iterator();
      for (int i : asked) {
        found.set(
            i,
            changes.get(i) instanceof Put
                ? comparisons.next().isSucceeded()
                : counts.next().getCount() == 1);
      }
    }
    return found;
  }

  /** Whether a put keeps the value of its key. */
  boolean keepsValue(Put put) throws E2dException {
    return find(List.of(put, put)).get(1);
  }

  private static boolean mayKeepValue(Put put) {
    return put.version() > 1 && put.value().size() > SHORT_VALUE;
  }

  private boolean mayExtend(Change before, Change change) {
    if (!(before instanceof Delete && change instanceof Delete)) {
      return false;
    }
    ByteString first = key(before);
    ByteString second = key(change);
    return RevisionEncoder.ORDER.compare(first, second) < 0
        && barriers.subSet(first, true, second, true).isEmpty();
  }

  /**
   * Returns a range that covers exactly the given number of keys, from {@code first} to {@code
   * last}. If these two keys are long, the bounds are shortened to prefixes where possible, as they
   * may have been in the client's original request.
   */
  Span span(ByteString first, ByteString last, long keys) throws E2dException {
    int longest = Math.max(first.size(), last.size());
    for (int length = SHORT_KEY; length < longest / 2; length *= 4) {
      ByteString begin = first.substring(0, Math.min(length, first.size()));
      ByteString end = last.size() <= length ? after(last) : afterPrefix(last, length);
      if (!end.isEmpty() && barriers.subSet(begin, end).isEmpty() && counted(begin, end) == keys) {
        return new Span(begin, end);
      }
    }
    return exactly(first, last);
  }

  static Span exactly(ByteString first, ByteString last) {
    return new Span(first, first.equals(last) ? ByteString.EMPTY : after(last));
  }

  private static ByteString after(ByteString key) {
    return key.concat(RevisionEncoder.ZERO);
  }

  /**
   * Returns the first key after all keys that share the first {@code length} bytes of the given
   * key; empty if there is none.
   */
  private static ByteString afterPrefix(ByteString key, int length) {
    byte[] bytes = key.substring(0, length).toByteArray();
    for (int i = length - 1; i >= 0; i--) {
      if (++bytes[i] != 0) {
        return ByteString.copyFrom(bytes, 0, i + 1);
      }
    }
    return ByteString.EMPTY;
  }

  private long counted(ByteString begin, ByteString end) throws E2dException {
    return calls.get(begin, countUpTo(end)).getCount();
  }

  private static Op count(ByteString begin, ByteString end) {
    return Op.get(ByteSequence.from(begin), countUpTo(end).build());
  }

  private static GetOption.Builder countUpTo(ByteString end) {
    return GetOption.builder().withRange(ByteSequence.from(end)).withCountOnly(true);
  }

  private static Op hasValue(Put put) {
    ByteSequence value = ByteSequence.from(put.value().toArray());
    Cmp same = new Cmp(ByteSequence.from(key(put)), Cmp.Op.EQUAL, CmpTarget.value(value));
    return Op.txn(new Cmp[] {same}, new Op[0], new Op[0]);
  }

  private static ByteString key(Change change) {
    return RevisionEncoder.string(change.key());
  }
}
