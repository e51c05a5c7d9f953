package sh.crit.e2d.db.internal.query;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.Event.EventType;
import io.etcd.jetcd.api.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.LongFunction;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.ArgumentChecks;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.watch.LastChange;
import sh.crit.e2d.db.internal.watch.Revision;
import sh.crit.e2d.db.internal.watch.TableFeed;
import sh.crit.e2d.db.watch.Change;
import sh.crit.e2d.db.watch.Change.Deleted;
import sh.crit.e2d.db.watch.Change.Inserted;
import sh.crit.e2d.db.watch.Change.Updated;
import sh.crit.e2d.db.watch.Changes;
import sh.crit.e2d.db.watch.Watch;

/** Watches a query: converts etcd's watch events to changes of the rows that match a condition. */
public final class QueryWatch<T> implements Watch<T> {
  private final Etcd etcd;
  private final OpenTable table;
  private final BoundFilter condition;
  private final LongFunction<Snapshot<T>> source;
  private final TableFeed feed;
  private final LastChange lastChange;
  private boolean lost;

  /**
   * The sum of the hashes of the matching rows, as the caller has last received them. It is
   * meaningless until all rows have been read once.
   */
  private long checksum;

  private boolean loaded;
  private volatile long revision;

  /** All matching rows at one revision of a cluster. */
  public record Snapshot<T>(long revision, long cluster, List<T> rows, long checksum) {}

  /**
   * Creates the watch.
   *
   * @param after the revision after which changes are reported; negative to report all current rows
   *     first
   * @param source reads the matching rows at a given revision, where 0 means the current one
   */
  public QueryWatch(
      Etcd etcd,
      OpenTable table,
      BoundFilter condition,
      long after,
      LongFunction<Snapshot<T>> source) {
    this.etcd = etcd;
    this.table = table;
    this.condition = condition;
    this.source = source;
    this.feed = new TableFeed(etcd, table, OpenTable.below(table.rows()), after, this::isIntact);
    this.lastChange = new LastChange(etcd, table, after);
    this.lost = after < 0;
    this.revision = Math.max(0, after);
  }

  @Override
  public Optional<Changes<T>> next(Duration timeout) {
    long end = ArgumentChecks.end(timeout, "Watch.next");
    Optional<Changes<T>> changes = Optional.empty();
    do {
      changes = lost ? reset() : step(end - System.nanoTime());
    } while (changes.isEmpty() && end - System.nanoTime() > 0);
    return changes;
  }

  private Optional<Changes<T>> reset() {
    // If etcd is unreachable, reading the rows would block for longer than the caller's timeout.
    if (!etcd.answers(table.rows())) {
      return Optional.empty();
    }
    Snapshot<T> now;
    try {
      now = source.apply(0);
    } catch (E2dbException e) {
      if (e.reason() == Reason.UNAVAILABLE && !Thread.currentThread().isInterrupted()) {
        return Optional.empty();
      }
      throw e;
    }
    feed.restart(now.revision(), now.cluster());
    lost = false;
    revision = now.revision();
    checksum = now.checksum();
    loaded = true;
    List<Change<T>> all = new ArrayList<>(now.rows().size());
    now.rows().forEach(row -> all.add(new Inserted<>(row)));
    return Optional.of(new Changes<>(revision, true, all));
  }

  private boolean isIntact(long at) {
    return loaded ? source.apply(at).checksum() == checksum : lastChange.isLastAt(at);
  }

  /**
   * Returns the hash of a row, or 0 for null. The hashes of several rows are summed to a checksum.
   */
  static long checksumOf(Map<String, Object> document) {
    if (document == null) {
      return 0;
    }
    long sum = 0;
    for (Map.Entry<String, Object> field : document.entrySet()) {
      sum += new SplittableRandom(field.hashCode()).nextLong();
    }
    return new SplittableRandom(sum).nextLong();
  }

  private Optional<Changes<T>> step(long nanos) {
    try {
      Optional<Revision> next = feed.next(nanos);
      if (next.isEmpty()) {
        return Optional.empty();
      }
      // Keep this flag set until all changes are decoded, so that an unreadable row causes a reload
      // instead of being skipped.
      lost = true;
      List<Change<T>> changes = new ArrayList<>();
      for (Event event : next.get().events()) {
        change(event).ifPresent(changes::add);
      }
      lost = false;
      lastChange.advance(next.get());
      revision = next.get().number();
      return changes.isEmpty()
          ? Optional.empty()
          : Optional.of(new Changes<>(revision, false, changes));
    } catch (E2dbException e) {
      if (e.reason() != Reason.COMPACTED) {
        throw e;
      }
      lost = true;
      return Optional.empty();
    }
  }

  private Optional<Change<T>> change(Event event) {
    KeyValue now = event.getKv();
    boolean gone = event.getType() == EventType.DELETE;
    if (!event.hasPrevKv() && (gone || now.getVersion() > 1)) {
      throw new E2dbException(
          Reason.COMPACTED, table.model().name(), "the previous state of a row has been compacted");
    }
    Map<String, Object> before = event.hasPrevKv() ? matchingDocument(event.getPrevKv()) : null;
    Map<String, Object> after = gone ? null : matchingDocument(now);
    checksum += checksumOf(after) - checksumOf(before);
    if (after == null) {
      return before == null ? Optional.empty() : Optional.of(new Deleted<>(object(before)));
    }
    if (after.equals(before)) {
      // A migration or a new secret rewrote the row without a visible change.
      return Optional.empty();
    }
    return Optional.of(
        before == null
            ? new Inserted<>(object(after))
            : new Updated<>(object(before), object(after)));
  }

  /** Returns the document of a row, null if the row does not match the query. */
  private Map<String, Object> matchingDocument(KeyValue row) {
    ByteString key = row.getKey().substring(table.rows().size());
    Map<String, Object> document = table.codec().decode(key, row.getValue());
    return condition.matches(document) ? document : null;
  }

  @SuppressWarnings("unchecked")
  private T object(Map<String, Object> document) {
    return (T) table.codec().object(document);
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public void close() {
    feed.close();
  }
}
