package sh.crit.e2d.db.internal;

import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.E2dbListener;
import sh.crit.e2d.db.E2dbListener.Call;
import sh.crit.e2d.db.E2dbListener.Kind;
import sh.crit.e2d.db.Page;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.schema.Schemas;
import sh.crit.e2d.db.internal.schema.TableState;
import sh.crit.e2d.db.internal.txn.Conflict;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Reader;
import sh.crit.e2d.db.internal.txn.SnapshotReader;
import sh.crit.e2d.db.internal.txn.Transactions;

/** Runs the calls that are not nested in a transaction, and reports them to the listener. */
final class DirectCalls {
  private static final Logger LOGGER = LoggerFactory.getLogger(DirectCalls.class);

  /** The maximum number of attempts for a read while the table's schema keeps changing. */
  private static final int READ_ATTEMPTS = 20;

  private final Etcd etcd;
  private final int operationLimit;
  private final Transactions transactions;
  private final Consumer<OpenTable> refresh;
  private final Schemas schemas;
  private final E2dbListener listener;
  private final AtomicBoolean warned = new AtomicBoolean();

  DirectCalls(
      Etcd etcd,
      E2dbConfig config,
      Transactions transactions,
      Consumer<OpenTable> refresh,
      Schemas schemas) {
    this.etcd = etcd;
    this.operationLimit = config.operationLimit();
    this.transactions = transactions;
    this.refresh = refresh;
    this.schemas = schemas;
    this.listener = config.listener();
  }

  /**
   * Runs read-only work, possibly several times.
   *
   * @param revision the revision to read at, or 0 for the newest
   */
  <R> R read(Kind kind, OpenTable table, long revision, Function<Reader, R> work) {
    return make(kind, attempts -> repeat(attempts, table, revision, work));
  }

  private <R> R repeat(
      Attempts attempts, OpenTable table, long revision, Function<Reader, R> work) {
    while (true) {
      attempts.next(Set.of(table));
      try {
        int connection = table.connection();
        TableState used = table.state();
        R result =
            work.apply(
                new SnapshotReader(etcd, operationLimit, revision, of -> state(of, revision)));
        if (connection != etcd.connection()) {
          // The client has reconnected, possibly after a restore that reverted the table's schema.
          refresh.accept(table);
          if (used.revision() != table.state().revision() || used.contradicts(table.state())) {
            throw new Conflict("the description");
          }
        }
        return result;
      } catch (Conflict e) {
        if (attempts.count == READ_ATTEMPTS) {
          throw new E2dbException(
              Reason.CONFLICT, table.model().name(), "its description keeps changing", e);
        }
        refresh.accept(table);
      }
    }
  }

  /**
   * Returns the indexes and secrets that a table had at a revision, which may differ from its
   * current ones.
   */
  private TableState state(OpenTable table, long revision) {
    TableState now = table.state();
    return revision == 0 || now.revision() <= revision
        ? now
        : schemas.at(revision, table.model(), table.codec()).orElse(now);
  }

  /** Runs a transaction; the work may be run several times. */
  <R, X extends Exception> R write(Kind kind, Transactions.Work<R, X> work) throws X {
    return make(
        kind,
        attempts ->
            transactions.run(attempt -> {
              attempts.next(attempt.tables());
              return work.run(attempt);
            }));
  }

  private interface Work<R, X extends Exception> {
    R run(Attempts attempts) throws X;
  }

  /** The attempts of a call. */
  private static final class Attempts {
    private int count;
    private Set<OpenTable> tables = Set.of();

    /**
     * Counts an attempt.
     *
     * @param used a live view of the tables that the attempt uses
     */
    void next(Set<OpenTable> used) {
      count++;
      tables = used;
    }
  }

  private <R, X extends Exception> R make(Kind kind, Work<R, X> work) throws X {
    Attempts attempts = new Attempts();
    long begun = System.nanoTime();
    try {
      R result = work.run(attempts);
      tell(kind, attempts, begun, rows(kind, result), null);
      return result;
    } catch (Throwable e) {
      tell(kind, attempts, begun, OptionalLong.empty(), e);
      throw e;
    }
  }

  private void tell(Kind kind, Attempts attempts, long begun, OptionalLong rows, Throwable cause) {
    Duration duration = Duration.ofNanos(System.nanoTime() - begun);
    try {
      String tables =
          attempts.tables.stream()
              .map(table -> table.model().name())
              .distinct()
              .sorted()
              .collect(Collectors.joining(","));
      listener.finished(
          new Call(tables, kind, duration, attempts.count, rows, Optional.ofNullable(cause)));
    } catch (Throwable e) {
      if (!warned.getAndSet(true)) {
        LOGGER.warn("the listener of E2dbConfig failed; further failures are not logged", e);
      }
    }
  }

  private static OptionalLong rows(Kind kind, Object result) {
    if (kind == Kind.TRANSACTION) {
      return OptionalLong.empty();
    }
    if (result instanceof Long count) {
      return OptionalLong.of(count);
    }
    if (result instanceof Collection<?> rows) {
      return OptionalLong.of(rows.size());
    }
    if (result instanceof Page<?> page) {
      return OptionalLong.of(page.rows().size());
    }
    if (result instanceof Optional<?> row) {
      return OptionalLong.of(row.isPresent() ? 1 : 0);
    }
    if (result instanceof Boolean deleted) {
      return OptionalLong.of(deleted ? 1 : 0);
    }
    return kind == Kind.WRITE ? OptionalLong.of(1) : OptionalLong.empty();
  }
}
