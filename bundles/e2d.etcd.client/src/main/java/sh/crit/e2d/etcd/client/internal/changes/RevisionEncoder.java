package sh.crit.e2d.etcd.client.internal.changes;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.Compare.CompareResult;
import io.etcd.jetcd.api.Compare.CompareTarget;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Delete;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.restore.SpooledChanges;

/**
 * Turns the changes of one revision back into a transaction that makes exactly these changes, in
 * their order. The transaction's conditions verify that the target etcd has the history that the
 * changes were recorded from. With {@link Shortcuts}, the transaction is about as small as the
 * client's original request.
 *
 * <p>etcd refuses a transaction that both puts and deletes the same key, except in two forms. A
 * revision that does both must have come from one of them, so this class uses the same forms:
 *
 * <ul>
 *   <li>A put and then a deletion, each in a nested transaction.
 *   <li>A deletion of an open-ended range, and then a put. So a key that is deleted and put again
 *       was deleted together with all keys after it.
 * </ul>
 */
final class RevisionEncoder {
  static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

  /** As the end of a range, this makes the range open-ended. */
  static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  /** The approximate size limit of a request. A revision that needs more cannot be applied. */
  static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 4;

  /** A revision with more changes or bytes than these counts as large. */
  private static final int FEW_CHANGES = 256;

  private static final int FEW_BYTES = 2 << 20;

  /** The maximum number of changes, and of bytes, in one query by {@link Shortcuts}. */
  private static final int WINDOW_CHANGES = 1000;

  private static final int WINDOW_BYTES = 512 << 10;

  private final List<Change> changes;
  private final Predicate<Change> wanted;
  private final boolean large;
  private final NavigableSet<ByteString> barriers = new TreeSet<>(ORDER);

  /**
   * {@code repeated} has the keys that the revision both puts and deletes. Of these, {@code
   * changed} has the keys that were changed so far, and {@code written} the keys that were put so
   * far.
   */
  private final Set<ByteString> repeated = new HashSet<>();

  private final Set<ByteString> changed = new HashSet<>();
  private final Set<ByteString> written = new HashSet<>();
  private final Shortcuts shortcuts;
  private final ChangeRequest request;
  private boolean comparesCreation;
  private int leasesWanted;
  private long deletions;
  private boolean deletes;

  /**
   * These five fields describe the consecutive deletions that are being merged into one range, and
   * have not been added to the request yet.
   */
  private ByteString first;

  private ByteString last;
  private long keys;
  private boolean endless;
  private boolean existed;

  /**
   * Prepares to add a revision to a request.
   *
   * @param wanted selects the changes to include
   */
  RevisionEncoder(
      List<Change> changes, Predicate<Change> wanted, UnaryCalls calls, ChangeRequest request) {
    this.changes = changes;
    this.wanted = wanted;
    this.large = isLarge(changes);
    this.shortcuts = new Shortcuts(calls, barriers);
    this.request = request;
    if (changes.size() > 1 && changes.stream().anyMatch(Delete.class::isInstance)) {
      changes.stream().filter(wanted).filter(Put.class::isInstance).forEach(this::notePut);
    }
    if (!barriers.isEmpty()) {
      changes.stream().filter(wanted).filter(Delete.class::isInstance).forEach(this::noteDelete);
    }
  }

  private void notePut(Change put) {
    barriers.add(string(put.key()));
  }

  private void noteDelete(Change delete) {
    ByteString key = string(delete.key());
    if (barriers.contains(key)) {
      repeated.add(key);
    }
  }

  static boolean isLarge(List<Change> changes) {
    return changes.size() > FEW_CHANGES
        || changes.stream().mapToLong(SpooledChanges::weight).sum() > FEW_BYTES;
  }

  /**
   * Makes the conditions also compare each key's create revision. Use this only if the target etcd
   * has the same revision numbers as the source.
   */
  RevisionEncoder comparingCreation() {
    comparesCreation = true;
    return this;
  }

  /**
   * Prevents range deletions from spanning these keys, because at these places the target etcd may
   * have keys that the source lacks.
   */
  RevisionEncoder sparing(List<ByteString> others) {
    barriers.addAll(others);
    return this;
  }

  /**
   * Makes the request read up to {@code most} keys before it deletes them, so that the response
   * shows their leases.
   */
  RevisionEncoder readingLeases(int most) {
    leasesWanted = most;
    return this;
  }

  /** The number of keys that the request must delete. */
  long deletions() {
    return deletions;
  }

  /**
   * Adds the changes to the request.
   *
   * @return false if the request exceeds the limit; it must then be discarded
   */
  boolean encode(long limit) throws E2dException {
    List<Change> window = new ArrayList<>();
    Iterator<Change> rest = changes.iterator();
    while (rest.hasNext() && request.bytes() <= limit) {
      int begin = window.size();
      fill(window, rest);
      BitSet shortened = large ? shortcuts.find(window) : new BitSet();
      if (large && begin == 0 && !window.isEmpty() && window.get(0) instanceof Put put) {
        shortened.set(0, shortcuts.keepsValue(put));
      }
      for (int i = begin; i < window.size(); i++) {
        add(window.get(i), shortened.get(i));
      }
      window.subList(0, Math.max(0, window.size() - 1)).clear();
    }
    endDeletions();
    return !rest.hasNext() && (request.bytes() <= limit || changes.size() == 1);
  }

  private void fill(List<Change> window, Iterator<Change> rest) {
    long bytes = 0;
    while (rest.hasNext() && window.size() < WINDOW_CHANGES && bytes < WINDOW_BYTES) {
      Change change = rest.next();
      if (wanted.test(change)) {
        window.add(change);
        bytes += SpooledChanges.weight(change);
      }
    }
  }

  private void add(Change change, boolean shortened) throws E2dException {
    ByteString key = string(change.key());
    if (change instanceof Put put) {
      endDeletions();
      put(key, put, shortened);
      return;
    }
    deletions++;
    boolean untouched = touch(key);
    // Extend the pending range deletion if possible. An open-ended range deletes all greater keys,
    // so the deletion of any greater key must belong to it.
    if (keys > 0 && (endless ? ORDER.compare(last, key) < 0 : shortened)) {
      last = key;
      keys++;
      return;
    }
    endDeletions();
    existed = untouched;
    first = key;
    last = key;
    keys = 1;
    endless = repeated.contains(key) && !written.contains(key);
  }

  /**
   * Records that a key is changed, and returns whether this is its first change in the revision.
   * Only the first change can have a condition, because conditions see the state before the
   * transaction.
   */
  private boolean touch(ByteString key) {
    return !repeated.contains(key) || changed.add(key);
  }

  private void put(ByteString key, Put put, boolean sameValue) {
    if (touch(key)) {
      request.onlyIf(equal(key, CompareTarget.VERSION).setVersion(put.version() - 1));
      if (comparesCreation && put.version() > 1) {
        request.onlyIf(equal(key, CompareTarget.CREATE).setCreateRevision(put.created()));
      }
    }
    if (repeated.contains(key)) {
      written.add(key);
    }
    PutRequest.Builder operation = PutRequest.newBuilder().setKey(key).setLease(put.lease());
    if (sameValue) {
      operation.setIgnoreValue(true);
    } else {
      operation.setValue(string(put.value()));
    }
    then(key, RequestOp.newBuilder().setRequestPut(operation));
  }

  private void endDeletions() throws E2dException {
    if (keys == 0) {
      return;
    }
    Shortcuts.Span span;
    if (endless) {
      span = new Shortcuts.Span(first, ZERO);
    } else {
      span = large ? shortcuts.span(first, last, keys) : Shortcuts.exactly(first, last);
    }
    // A range whose start was shortened needs no condition, because its keys were counted to verify
    // it. The revision's first deletion is never exempted in this way.
    boolean spelt = span.begin().equals(first) || !deletes;
    deletes = true;
    if (spelt && existed) {
      request.onlyIf(
          equal(first, CompareTarget.VERSION).setResult(CompareResult.GREATER).setVersion(0));
    }
    if (spelt && leasesWanted > 0) {
      leasesWanted--;
      request.then(leaseOf(first));
    }
    then(
        first,
        RequestOp.newBuilder()
            .setRequestDeleteRange(
                DeleteRangeRequest.newBuilder().setKey(span.begin()).setRangeEnd(span.end())));
    keys = 0;
  }

  private void then(ByteString key, RequestOp.Builder operation) {
    request.then(
        repeated.contains(key)
            ? RequestOp.newBuilder().setRequestTxn(TxnRequest.newBuilder().addSuccess(operation))
            : operation);
  }

  /**
   * Returns an operation that reads a key's lease without its value. It sorts by value, because
   * etcd 3.7 would otherwise omit the lease too.
   */
  static RequestOp.Builder leaseOf(ByteString key) {
    return RequestOp.newBuilder()
        .setRequestRange(
            RangeRequest.newBuilder()
                .setKey(key)
                .setKeysOnly(true)
                .setSortTarget(RangeRequest.SortTarget.VALUE));
  }

  static Compare.Builder equal(ByteString key, CompareTarget target) {
    return Compare.newBuilder().setKey(key).setTarget(target).setResult(CompareResult.EQUAL);
  }

  static ByteString string(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.toArray());
  }
}
