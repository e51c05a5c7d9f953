package sh.crit.e2d.db.internal.query;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeRequest.SortOrder;
import io.etcd.jetcd.api.RangeRequest.SortTarget;
import io.etcd.jetcd.api.RangeResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import sh.crit.e2d.db.internal.key.KeyBytes;
import sh.crit.e2d.db.internal.txn.KeyRange;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Reader;

/**
 * Reads key ranges in order, piece by piece. One request reads from several ranges, up to about a
 * page of rows in total.
 */
final class RangeReader implements Iterator<List<KeyValue>> {
  /** The approximate size of a page, which is the data that one request reads. */
  private static final int PAGE_BYTES = 2 << 20;

  private static final int MIN_ROWS = 16;
  private static final int MAX_ROWS = 10_000;
  private static final int MAX_RANGES = 128;
  private static final long UNKNOWN = Long.MAX_VALUE;

  /**
   * The tail of a range is the part that holds its last rows, and its start is cached between
   * queries. If a tail has more than this many rows that were not needed, a later start is cached.
   */
  private static final int MAX_UNWANTED = 32;

  private final OpenTable table;
  private final Reader reader;
  private final boolean reverse;
  private final Deque<SubRange> ahead = new ArrayDeque<>();
  private final IndexGaps gaps;

  /** The range of a reverse query that wants only the last rows of one range; otherwise null. */
  private final KeyRange ending;

  /** The part of {@code ending} before its tail, kept until it is needed; otherwise null. */
  private KeyRange rest;

  private boolean hasGaps;
  private long wanted;

  /**
   * A part of a range.
   *
   * @param rows the maximum number of rows in this part, if known
   * @param answer etcd's response for this part; null if the part has not been read
   */
  private record SubRange(
      KeyRange range, long rows, RangeRequest.Builder request, RangeResponse answer) {
    static SubRange of(KeyRange range, long rows) {
      return new SubRange(range, range.isSingle() ? 1 : rows, null, null);
    }

    boolean isRead() {
      return answer != null;
    }
  }

  /**
   * Creates a reader.
   *
   * @param wanted the number of rows that the caller expects to read; Long.MAX_VALUE if unknown
   */
  RangeReader(OpenTable table, Reader reader, AccessPath access, boolean reverse, long wanted) {
    this.table = table;
    this.reader = reader;
    this.reverse = reverse;
    this.wanted = wanted;
    this.gaps = access.gaps();
    List<KeyRange> order = new ArrayList<>(access.ranges());
    if (reverse) {
      Collections.reverse(order);
    }
    this.ending = reverse && wanted != UNKNOWN && order.size() == 1 ? order.get(0) : null;
    if (ending == null) {
      order.forEach(range -> ahead.add(SubRange.of(range, UNKNOWN)));
    } else {
      rest = ending;
      table.ends().begin(ending).ifPresent(this::takeRestFrom);
    }
  }

  private void takeRestFrom(ByteString begin) {
    ahead.add(SubRange.of(new KeyRange(begin, rest.to()), UNKNOWN));
    rest = begin.equals(rest.from()) ? null : new KeyRange(rest.from(), begin);
  }

  private void takeEndOfRest() {
    if (rest.isSingle()) {
      takeRestFrom(rest.from());
      return;
    }
    ByteString begin = RangeTail.begin(table, reader, rest, Math.max(1, wanted));
    table.ends().begin(ending, begin);
    takeRestFrom(begin);
  }

  /**
   * Whether the index misplaces or omits rows, and so cannot be used. The check is sent together
   * with the first request for rows. Call this only once.
   */
  boolean hasGaps() {
    if (!gaps.equals(IndexGaps.NONE)) {
      if (ahead.isEmpty() && rest != null) {
        takeEndOfRest();
      }
      readAhead(gaps);
    }
    return hasGaps;
  }

  @Override
  public boolean hasNext() {
    return !ahead.isEmpty() || rest != null;
  }

  /** Returns the next batch of key-value pairs, which may be empty. */
  @Override
  public List<KeyValue> next() {
    if (ahead.isEmpty()) {
      if (rest == null) {
        throw new NoSuchElementException();
      }
      takeEndOfRest();
    }
    if (!ahead.peek().isRead()) {
      readAhead(IndexGaps.NONE);
    }
    List<KeyValue> found = new ArrayList<>();
    do {
      SubRange first = ahead.pop();
      // Make the transaction's commit depend on these rows only when they are returned, not when
      // they are read ahead.
      reader.rely(table, first.request(), first.answer());
      found.addAll(first.answer().getKvsList());
      rememberEnd(first.answer());
    } while (found.size() < wanted && !ahead.isEmpty() && ahead.peek().isRead());
    wanted = wanted == UNKNOWN ? UNKNOWN : Math.max(0, wanted - found.size());
    return found;
  }

  private void rememberEnd(RangeResponse answer) {
    int found = answer.getKvsCount();
    if (ending != null && answer.getCount() > found + MAX_UNWANTED && found > 0) {
      table.ends().begin(ending, answer.getKvs(found - 1).getKey());
    }
  }

  private void readAhead(IndexGaps asked) {
    Deque<SubRange> passed = new ArrayDeque<>();
    List<SubRange> unread = new ArrayList<>();
    while (!ahead.isEmpty() && unread.size() < MAX_RANGES) {
      SubRange next = ahead.pop();
      passed.push(next);
      if (!next.isRead()) {
        unread.add(next);
      }
    }
    Iterator<SubRange> answers = read(unread, asked).iterator();
    List<SubRange> now = new ArrayList<>();
    passed
        .descendingIterator()
        .forEachRemaining(one ->
            now.addAll(one.isRead() || !answers.hasNext() ? List.of(one) : split(answers.next())));
    for (int i = now.size() - 1; i >= 0; i--) {
      ahead.push(now.get(i));
    }
  }

  /** Reads the first of the unread subranges, as many as fill a page. */
  private List<SubRange> read(List<SubRange> unread, IndexGaps also) {
    long capacity = Math.max(MIN_ROWS, Math.min(MAX_ROWS, PAGE_BYTES / table.rowBytes()));
    long share = Math.max(1, capacity / Math.max(1, unread.size()));
    if (wanted < capacity) {
      // Read only about as many rows as are wanted. The first ranges may contain all of them, or
      // none.
      capacity = Math.max(MIN_ROWS, wanted);
    }
    List<SubRange> asked = new ArrayList<>();
    List<RangeRequest.Builder> requests = new ArrayList<>();
    for (SubRange one : unread) {
      if (capacity > 0) {
        long most = one.rows() == UNKNOWN ? share : Math.min(capacity, one.rows());
        long limit = Math.max(1, Math.min(wanted, most));
        capacity -= limit;
        asked.add(one);
        requests.add(request(one.range(), limit));
      }
    }
    requests.addAll(also.requests());
    List<RangeResponse> answers = reader.ranges(table, requests);
    hasGaps = also.found(table, reader, requests, answers);
    List<SubRange> read = new ArrayList<>();
    for (int i = 0; i < asked.size(); i++) {
      SubRange one = asked.get(i);
      read.add(new SubRange(one.range(), one.rows(), requests.get(i), answers.get(i)));
    }
    return read;
  }

  private RangeRequest.Builder request(KeyRange range, long limit) {
    RangeRequest.Builder request =
        RangeRequest.newBuilder().setKey(range.from()).setRangeEnd(range.to()).setLimit(limit);
    return reverse
        ? request.setSortTarget(SortTarget.KEY).setSortOrder(SortOrder.DESCEND)
        : request;
  }

  /** Splits a range into the part that was read and the rest. */
  private List<SubRange> split(SubRange read) {
    if (!read.answer().getMore()) {
      return List.of(read);
    }
    int found = read.answer().getKvsCount();
    var last = read.answer().getKvs(found - 1).getKey();
    KeyRange rest =
        reverse
            ? new KeyRange(read.range().from(), last)
            : new KeyRange(KeyBytes.after(last), read.range().to());
    long all = read.answer().getCount();
    return List.of(read, SubRange.of(rest, all > found ? all - found : UNKNOWN));
  }
}
