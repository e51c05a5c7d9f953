package sh.crit.e2d.db.internal.watch;

import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.etcd.Requests;
import sh.crit.e2d.db.internal.etcd.Revisions;
import sh.crit.e2d.db.internal.txn.KeyRange;
import sh.crit.e2d.db.internal.txn.OpenTable;

/**
 * Reads the changes of a table's rows. A compaction is ignored if no change was missed, which is
 * common for tables that rarely change. Not thread-safe, except for {@link #unchanged} and {@link
 * #close}.
 */
public final class TableFeed implements AutoCloseable {
  private final Etcd etcd;
  private final OpenTable table;
  private final KeyRange rows;
  private final Feed feed;
  private volatile long cluster;

  /** The table's count of detected restores at the time when the caller read the rows. */
  private volatile long restores;

  /**
   * Creates a feed; see {@link Feed}.
   *
   * @param rows the range of all or some of the table's rows
   * @param intact tests whether the caller's rows equal etcd's at a revision, where 0 means the
   *     current revision
   */
  public TableFeed(Etcd etcd, OpenTable table, KeyRange rows, long after, LongPredicate intact) {
    this.etcd = etcd;
    this.table = table;
    this.rows = rows;
    this.feed = new Feed(etcd, rows, after, revision -> isIntact(intact, revision));
    this.restores = table.seen().restores();
  }

  private static boolean isIntact(LongPredicate intact, long revision) {
    try {
      return intact.test(revision);
    } catch (E2dbException e) {
      if (e.reason() == Reason.UNAVAILABLE) {
        throw e;
      }
      // Check at the current revision instead. The requested revision is compacted, or the table
      // had a different model at that revision.
      return intact.test(0);
    }
  }

  /** See {@link Feed#restart}. */
  public void restart(long after, long of) {
    feed.restart(after, of);
    cluster = of;
    restores = table.seen().restores();
  }

  /** See {@link Feed#next}. */
  public Optional<Revision> next(long nanos) {
    if (missedRestore() && !feed.isClosed()) {
      throw new E2dbException(Reason.COMPACTED, "", "the cluster was restored from a backup");
    }
    try {
      Optional<Revision> next = feed.next(nanos);
      cluster = feed.cluster();
      next.ifPresent(reached -> table.seenAt(reached.number()));
      return next;
    } catch (E2dbException e) {
      if (e.reason() != Reason.COMPACTED) {
        throw e;
      }
      cluster = feed.cluster();
      long now = unchanged(feed.known()).orElseThrow(() -> e);
      feed.restart(now, cluster);
      return Optional.of(new Revision(now, List.of()));
    }
  }

  /** See {@link Feed#lastResponseNanos}. */
  public long heard() {
    return feed.lastResponseNanos();
  }

  /** Whether the cluster was restored from a backup since the rows were read. */
  public boolean isOutdated() {
    return cluster == 0 || missedRestore();
  }

  /** Whether a read or a write has detected a restore before the watch did. */
  private boolean missedRestore() {
    return restores != table.seen().restores();
  }

  /**
   * Checks that no row has changed since a revision.
   *
   * <p>The watch's progress notifications are not used for this, because etcd before 3.4.25 and
   * 3.5.8 sends them too early, ahead of pending changes.
   *
   * @return the revision up to which nothing has changed; empty if a row has changed. Also empty if
   *     the cluster may have been restored, because all rows then look unchanged
   */
  public Optional<Long> unchanged(long since) {
    long of = cluster;
    if (of == 0 || missedRestore()) {
      return Optional.empty();
    }
    TxnResponse answer =
        etcd.repeatable(
            TxnRequest.newBuilder()
                .addCompare(Requests.changedAt(table.description(), table.state().revision()))
                .addCompare(Requests.unchangedSince(rows.from(), rows.to(), since))
                .addCompare(Requests.unchangedSince(table.removals(), since))
                .build());
    long now = answer.getHeader().getRevision();
    return answer.getSucceeded()
            && answer.getHeader().getClusterId() == of
            && Revisions.isContinuous(since, now)
        ? Optional.of(now)
        : Optional.empty();
  }

  @Override
  public void close() {
    feed.close();
  }
}
