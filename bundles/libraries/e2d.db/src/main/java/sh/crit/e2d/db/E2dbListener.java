package sh.crit.e2d.db;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A listener for metrics, traces and logs. It is notified of each finished call that reads or
 * writes rows.
 */
@FunctionalInterface
@ConsumerType
public interface E2dbListener {
  /**
   * Called on the caller's thread, before the e2db call returns. This method should therefore be
   * quick, and not use the database. If it throws, the exception is logged and ignored.
   */
  void finished(Call call);

  /** The kind of a call. */
  enum Kind {
    /** Reads a row by its key. */
    GET,
    /**
     * Reads or counts the rows of a query, a cache or a watch. A stream is reported only when it
     * begins.
     */
    QUERY,
    /** Writes or deletes rows of one table. */
    WRITE,
    /** Runs a transaction; the calls inside are a part of it. */
    TRANSACTION
  }

  /**
   * A finished call.
   *
   * @param table the table's name; for a transaction the names of all its tables, sorted and
   *     separated by commas
   * @param attempts the number of attempts: 1, plus one for each conflict
   * @param rows how many rows were read, counted or written, if that is known
   * @param failure the exception that the caller gets instead of a result
   */
  record Call(
      String table,
      Kind kind,
      Duration duration,
      int attempts,
      OptionalLong rows,
      Optional<Throwable> failure) {}
}
