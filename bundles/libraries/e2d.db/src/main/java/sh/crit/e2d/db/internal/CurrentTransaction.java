package sh.crit.e2d.db.internal;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.Transaction;

/** Tracks which transaction of a database each thread is working in. */
final class CurrentTransaction {
  private static final Logger LOGGER = LoggerFactory.getLogger(CurrentTransaction.class);

  /** The innermost transaction of the thread, of whichever database. */
  private static final ThreadLocal<SharedTransaction> ANY = new ThreadLocal<>();

  /**
   * The thread's transaction of this database. Not static, because a transaction of another
   * database may run inside of it.
   */
  @SuppressWarnings("ThreadLocalUsage")
  private final ThreadLocal<SharedTransaction> own = new ThreadLocal<>();

  private final Set<String> reported = ConcurrentHashMap.newKeySet();

  /** Returns the transaction whose work this thread runs; null if there is none. */
  SharedTransaction now() {
    return own.get();
  }

  /** Runs the work of a transaction, up to its commit. */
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

  /** Refuses work that uses transactions of its own, if this thread is in one. */
  void mustBeOutside(String subject) {
    if (now() != null) {
      throw new E2dbException(
          Reason.BAD_QUERY, subject, "cannot be part of a transaction; use it before or after it");
    }
    reportAnother();
  }

  /** Reports a read that does not take part in the transaction of this thread. */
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
