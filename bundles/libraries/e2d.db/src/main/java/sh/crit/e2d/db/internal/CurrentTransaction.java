package sh.crit.e2d.db.internal;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.Transaction;

/** Tracks each thread's current transaction for one {@code E2db}. */
final class CurrentTransaction {
  private static final Logger LOGGER = LoggerFactory.getLogger(CurrentTransaction.class);

  /** The thread's innermost transaction, whichever {@code E2db} it belongs to. */
  private static final ThreadLocal<SharedTransaction> ANY = new ThreadLocal<>();

  /**
   * The thread's transaction in this {@code E2db}. Not static, because a transaction of another
   * {@code E2db} may be nested in it.
   */
  @SuppressWarnings("ThreadLocalUsage")
  private final ThreadLocal<SharedTransaction> own = new ThreadLocal<>();

  private final Set<String> reported = ConcurrentHashMap.newKeySet();

  /** Returns this thread's current transaction; null if there is none. */
  SharedTransaction now() {
    return own.get();
  }

  /** Runs the work with {@code begun} as this thread's current transaction. Does not commit. */
  <R, X extends Exception> R run(SharedTransaction begun, Transaction.Work<R, X> work) throws X {
    SharedTransaction around = ANY.get();
    reportAnother();
    own.set(begun);
    ANY.set(begun);
    try {
      R result = work.run(begun);
      begun.finish();
      return result;
    } finally {
      begun.end();
      own.remove();
      ANY.set(around);
    }
  }

  /** Throws if this thread is in a transaction. Called by operations that run their own. */
  void mustBeOutside(String subject) {
    if (now() != null) {
      throw new E2dbException(
          Reason.BAD_QUERY, subject, "cannot be part of a transaction; use it before or after it");
    }
    reportAnother();
  }

  /** Logs a warning if this thread is in a transaction. Called by reads that cannot join it. */
  void readsApart(String subject) {
    if (now() != null) {
      report(subject + " reads outside the transaction in which it is used; use E2db.table there");
    }
  }

  private void reportAnother() {
    if (ANY.get() != null) {
      report(
          "a call inside of a transaction of another E2db is committed at once, and again each time"
              + " that transaction is repeated; use one E2db for both, or call after it");
    }
  }

  private void report(String what) {
    if (reported.add(what)) {
      LOGGER.warn(what, new IllegalStateException("the first call of this kind"));
    }
  }
}
