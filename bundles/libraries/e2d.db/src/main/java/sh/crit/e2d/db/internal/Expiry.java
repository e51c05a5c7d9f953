package sh.crit.e2d.db.internal;

import io.etcd.jetcd.api.KeyValue;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.Expires;
import sh.crit.e2d.db.Filter;
import sh.crit.e2d.db.internal.WriterClocks.Published;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.query.Execution;
import sh.crit.e2d.db.internal.query.QuerySpec;
import sh.crit.e2d.db.internal.schema.BackgroundMaintenance;
import sh.crit.e2d.db.internal.txn.Attempt;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Row;
import sh.crit.e2d.db.internal.txn.Transactions;

/**
 * Deletes the rows whose {@link Expires} time has passed both on this client's clock and on the
 * clocks that the writers have published ({@link WriterClocks}). Runs in a thread that stops when
 * the connection is closed.
 *
 * <p>etcd's leases could delete rows without any application running, but are not used for that.
 * They would leave behind the index entries that an older application has written without the
 * lease, and transactions do not detect deletions by leases.
 */
final class Expiry {
  private static final Logger LOGGER = LoggerFactory.getLogger(Expiry.class);
  private static final long PAUSE_MILLIS = 4_000;

  /** How many rows are deleted in one transaction, if that many fit. */
  private static final int ROWS = 16;

  /** A warning is logged if a writer's clock is further behind than this. */
  private static final Duration NOTABLE_LAG = Duration.ofMinutes(2);

  /**
   * Failures that cause no warning. SCHEMA_DIFFERS means that the table was dropped, or has a newer
   * model. In the latter case, the applications with that model delete the expired rows.
   */
  private static final Set<Reason> QUIET = Set.of(Reason.CLOSED, Reason.SCHEMA_DIFFERS);

  private final Etcd etcd;
  private final Transactions transactions;
  private final Clock clock;

  /** The tables with expiring rows, by name. */
  private final Map<String, Expiring> tables = new ConcurrentHashMap<>();

  /**
   * The last logged failure for each table name, so that a failure is logged only once. Used only
   * by the expiry thread.
   */
  private final Map<String, String> problems = new HashMap<>();

  /** The tables for which a lagging clock was logged. Used only by the expiry thread. */
  private final Set<String> lagging = new HashSet<>();

  private final AtomicBoolean running = new AtomicBoolean();

  private record Expiring(OpenTable table, WriterClocks clocks) {
    String name() {
      return table.model().name();
    }

    String field() {
      return table.model().expires().orElseThrow().name();
    }

    /** Returns rows in the order of their expiry times. */
    List<Row> rows(Attempt attempt, Filter<?> filter, boolean reverse, int limit) {
      QuerySpec query = new QuerySpec(filter, List.of(field()), reverse, 0, limit);
      return new Execution(table, query, attempt).rows().toList();
    }
  }

  Expiry(Etcd etcd, Transactions transactions, Clock clock) {
    this.etcd = etcd;
    this.transactions = transactions;
    this.clock = clock;
  }

  /** Starts deleting the expired rows of a table. */
  void begin(OpenTable table) {
    Expiring known = tables.get(table.model().name());
    WriterClocks clocks =
        known == null ? new WriterClocks(etcd, clock, table.clocks()) : known.clocks();
    table.beforeExpiryWrite(time -> clocks.beforeWrite(table, time));
    tables.put(table.model().name(), new Expiring(table, clocks));
    if (!running.getAndSet(true)) {
      Thread thread = new Thread(this::run, "e2db-expiry");
      thread.setDaemon(true);
      thread.start();
    }
  }

  private void run() {
    try {
      while (true) {
        // Skip a table that the application has dropped, because reading it would create it again.
        tables.values().stream().filter(one -> !one.table().dropped()).forEach(this::tryToClean);
        // Add jitter, so that applications that started together do not all find the same rows.
        etcd.pause(PAUSE_MILLIS + ThreadLocalRandom.current().nextLong(PAUSE_MILLIS / 2));
      }
    } catch (E2dbException e) {
      LOGGER.debug("the connection was closed", e);
    }
  }

  private void tryToClean(Expiring table) {
    try {
      clean(table);
      problems.remove(table.name());
    } catch (Throwable e) {
      // Catch everything, even a migration's exceptions, so that the rows of other tables keep
      // expiring. Any failure may be temporary, such as a full database, so the next round retries.
      String problem = e.toString();
      if (e instanceof E2dbException failure
          && (QUIET.contains(failure.reason()) || BackgroundMaintenance.isTemporary(failure))) {
        LOGGER.debug("rows of table {} are deleted later", table.name(), e);
      } else if (!problem.equals(problems.put(table.name(), problem))) {
        LOGGER.warn(
            "expired rows of table {} cannot be deleted until this is resolved: {}",
            table.name(),
            problem);
      }
    }
  }

  /**
   * Deletes the expired rows that no writer's clock protects. A clock protects the expiry times
   * between its current time ("reading") and the latest time that it covers ("horizon").
   */
  private void clean(Expiring table) {
    List<Published> refreshed = table.clocks().refresh(table.table());
    List<Published> clocks =
        latestUnprotected(table, refreshed)
            .map(time -> table.clocks().extend(table.table(), time))
            .orElse(refreshed);
    warnOfLag(table, clocks);
    Instant now = clock.instant();
    Instant after = Instant.MIN;
    for (Published writer : clocks) {
      delete(table, clocks, after, writer.reading().isBefore(now) ? writer.reading() : now);
      after = writer.horizon().isAfter(after) ? writer.horizon() : after;
    }
    delete(table, clocks, after, now);
  }

  /**
   * Returns the latest future expiry time that no published clock covers. Such times come from
   * writers that do not publish their clock, such as e2db 1.1.0.
   */
  private Optional<Instant> latestUnprotected(Expiring table, List<Published> clocks) {
    Instant after =
        clocks.stream()
            .map(Published::horizon)
            .reduce(clock.instant(), (one, other) -> one.isAfter(other) ? one : other);
    Filter<?> beyond = Filter.gt(table.field(), after);
    return transactions.run(attempt -> table.rows(attempt, beyond, true, 1)).stream()
        .findFirst()
        .flatMap(row -> table.table().expiry(row.document()));
  }

  private void warnOfLag(Expiring table, List<Published> clocks) {
    if (clocks.isEmpty() || clocks.get(0).lag().compareTo(NOTABLE_LAG) <= 0) {
      lagging.remove(table.name());
    } else if (lagging.add(table.name())) {
      LOGGER.warn(
          "rows of table {} expire by a writer's clock that is {} s behind this machine's;"
              + " check the clocks of all clients",
          table.name(),
          clocks.get(0).lag().toSeconds());
    }
  }

  private void delete(Expiring table, List<Published> clocks, Instant after, Instant before) {
    if (!after.isBefore(before)) {
      return;
    }
    Filter<Object> earlier = Filter.lt(table.field(), before);
    Filter<Object> due =
        after.equals(Instant.MIN) ? earlier : Filter.and(Filter.gt(table.field(), after), earlier);
    try {
      deleteInBatches(table, clocks, due, ROWS);
    } catch (E2dbException e) {
      if (e.reason() != Reason.TOO_LARGE) {
        throw e;
      }
      deleteInBatches(table, clocks, due, 1);
    }
  }

  private void deleteInBatches(Expiring table, List<Published> clocks, Filter<?> due, int size) {
    int deleted = size;
    while (deleted == size) {
      deleted =
          transactions.run(attempt -> {
            List<Row> rows = table.rows(attempt, due, false, size);
            if (rows.isEmpty() || hasNewClock(attempt, table, clocks)) {
              return 0;
            }
            rows.forEach(row -> attempt.delete(table.table(), row));
            return rows.size();
          });
    }
  }

  /**
   * Whether a clock has been published since the given clocks were read. Its owner may have written
   * the rows that are about to be deleted.
   */
  private static boolean hasNewClock(Attempt attempt, Expiring table, List<Published> clocks) {
    List<Long> known = clocks.stream().map(Published::lease).toList();
    return !attempt
        .ranges(table.table(), List.of(table.clocks().request()))
        .get(0)
        .getKvsList()
        .stream()
        .map(KeyValue::getLease)
        .allMatch(known::contains);
  }
}
