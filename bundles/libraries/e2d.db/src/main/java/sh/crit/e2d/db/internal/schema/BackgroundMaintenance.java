package sh.crit.e2d.db.internal.schema;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.ArgumentChecks;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.txn.OpenTable;

/**
 * Completes migrations in background threads, while the tables are in use. The threads stop when
 * the connection is closed. Safe for use by several threads.
 */
public final class BackgroundMaintenance {
  private static final Logger LOGGER = LoggerFactory.getLogger(BackgroundMaintenance.class);
  private static final long PAUSE_MILLIS = 1000;

  private static final Set<Reason> PASSING =
      Set.of(Reason.UNAVAILABLE, Reason.OUTCOME_UNKNOWN, Reason.CONFLICT);

  private final Etcd etcd;
  private final TableMaintenance maintenance;

  /** The latest maintenance task of each table, by the etcd key of the table's description. */
  private final Map<ByteString, Work> tasks = new ConcurrentHashMap<>();

  /**
   * A maintenance task for a table.
   *
   * @param row the row class that the task uses; another row class may need further maintenance
   */
  private record Work(Class<?> row, CompletableFuture<Void> end) {}

  public BackgroundMaintenance(Etcd etcd, TableMaintenance maintenance) {
    this.etcd = etcd;
    this.maintenance = maintenance;
  }

  /** Starts the maintenance of a table, unless it is already running. */
  public void begin(OpenTable table) {
    Class<?> row = table.model().struct().java();
    tasks.compute(
        table.description(),
        (key, last) ->
            last != null && last.row() == row && !last.end().isDone()
                ? last
                : new Work(row, start(table)));
  }

  private CompletableFuture<Void> start(OpenTable table) {
    CompletableFuture<Void> end = new CompletableFuture<>();
    Thread thread =
        new Thread(() -> finish(table, end), "e2db-maintenance " + table.model().name());
    thread.setDaemon(true);
    thread.start();
    return end;
  }

  private void finish(OpenTable table, CompletableFuture<Void> end) {
    try {
      while (!tried(table)) {
        etcd.pause(PAUSE_MILLIS);
      }
      end.complete(null);
    } catch (RuntimeException e) {
      LOGGER.warn(
          "maintenance of table {} failed, and the table stays in use: {}",
          table.model().name(),
          e + (e.getSuppressed().length == 0 ? "" : " " + e.getSuppressed()[0].getMessage()));
      end.completeExceptionally(e);
    } finally {
      // This only has an effect if an Error terminated the thread. It keeps callers from waiting
      // forever.
      end.completeExceptionally(
          new IllegalStateException("the maintenance ended early; see the log"));
    }
  }

  /** Whether a failure is temporary, so that a retry may succeed. */
  public static boolean isTemporary(E2dbException failure) {
    return PASSING.contains(failure.reason());
  }

  private boolean tried(OpenTable table) {
    try {
      maintenance.finish(table);
      return true;
    } catch (E2dbException e) {
      if (!isTemporary(e)) {
        throw e;
      }
      LOGGER.info(
          "maintenance of table {} will be repeated: {}", table.model().name(), e.getMessage());
      return false;
    }
  }

  /**
   * Waits until etcd confirms that a table needs no maintenance. A finished task is not proof
   * enough, because a restore can undo its work.
   *
   * @return false if the maintenance does not finish in time
   * @throws RuntimeException if the maintenance has failed
   */
  public boolean await(OpenTable table, Duration timeout) {
    long end = ArgumentChecks.end(timeout, "E2db.awaitMigration");
    do {
      Work work = tasks.get(table.description());
      if (work != null && !awaitEnd(table, work, end)) {
        return false;
      }
      if (etcd.answers(table.description())) {
        if (table.dropped() || maintenance.isFinished(table)) {
          return true;
        }
        repeatUnlessFailed(table);
      }
    } while (end - System.nanoTime() > 0);
    return false;
  }

  private void repeatUnlessFailed(OpenTable table) {
    Work last = tasks.get(table.description());
    Throwable failure =
        last == null ? null : last.end().handle((none, thrown) -> thrown).getNow(null);
    if (failure != null) {
      throw (RuntimeException) failure;
    }
    begin(table);
  }

  private static boolean awaitEnd(OpenTable table, Work work, long end) {
    try {
      work.end().get(end - System.nanoTime(), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      // Ignore the failure here, because another process may have completed the maintenance
      // meanwhile.
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new E2dbException(
          Reason.UNAVAILABLE,
          table.model().name(),
          "interrupted while waiting for its maintenance",
          e);
    }
  }
}
