package sh.crit.e2d.db.internal;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Transaction;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.lock.HeldTicket;
import sh.crit.e2d.db.internal.txn.Attempt;
import sh.crit.e2d.db.internal.txn.Conflict;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Reader;
import sh.crit.e2d.db.internal.txn.Scope;
import sh.crit.e2d.db.lock.HeldLock;

/** A transaction that several operations share. Threads use it one at a time. */
final class SharedTransaction implements Scope, Transaction {
  private final Attempt attempt;
  private final Scope home;
  private final ReentrantLock turn = new ReentrantLock();
  private volatile boolean over;

  /** Why a nested transaction failed; null if none has. Used only by the transaction's thread. */
  private Throwable failure;

  SharedTransaction(Attempt attempt, Scope home) {
    this.attempt = attempt;
    this.home = home;
  }

  @Override
  public Scope home() {
    return home;
  }

  /** Runs the work of a nested transaction as part of this transaction. */
  <R, X extends Exception> R join(Transaction.Work<R, X> work) throws X {
    try {
      return work.run(this);
    } catch (Throwable e) {
      failure = e;
      throw e;
    }
  }

  /**
   * Ends this transaction after any running operation has finished. Throws if a nested transaction
   * has failed, so that no partial work is committed.
   */
  void finish() {
    takeTurn();
    end();
    turn.unlock();
    if (failure instanceof Conflict again) {
      throw again;
    }
    if (failure != null) {
      throw new E2dbException(
          Reason.BAD_QUERY,
          "E2db.transact",
          "a nested transaction failed, so nothing is stored; do not catch its"
              + " exception: "
              + failure.getMessage(),
          failure);
    }
  }

  /** Refuses all later operations. */
  void end() {
    over = true;
  }

  @Override
  public <T> E2dbTable<T> in(E2dbTable<T> table) {
    return TableView.of("Transaction.in", table, home).in(this);
  }

  @Override
  public void holding(HeldLock lock) {
    ArgumentChecks.notNullInQuery(lock, "Transaction.holding", "an acquired lock");
    E2dbException lost = HeldTicket.lost(lock.name());
    if (!lock.isHeld()) {
      throw lost;
    }
    Attempt.Guard guard = new Attempt.Guard(((HeldTicket) lock).key(), lock.token(), lost);
    takeTurn();
    try {
      attempt.guard(guard);
    } finally {
      turn.unlock();
    }
  }

  @Override
  public <R> R read(OpenTable table, Function<Reader, R> work) {
    return write(work::apply);
  }

  @Override
  public <R> R readAt(OpenTable table, long revision, Function<Reader, R> work) {
    throw new IllegalStateException("a transaction reads at its own revision");
  }

  @Override
  public <R> R write(Function<Attempt, R> work) {
    takeTurn();
    try {
      return work.apply(attempt);
    } finally {
      turn.unlock();
    }
  }

  /**
   * Acquires the lock. The wait has a timeout to avoid a deadlock: a function passed to {@code
   * update} runs under the lock, and may be waiting for this thread.
   */
  private void takeTurn() {
    long millis = TimeUnit.MILLISECONDS.convert(home.etcd().timeout());
    try {
      if (!turn.tryLock() && !turn.tryLock(millis, TimeUnit.MILLISECONDS)) {
        throw new E2dbException(
            Reason.BAD_QUERY,
            "Transaction",
            "another thread is still using it; do not wait for threads inside of an update");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new E2dbException(Reason.UNAVAILABLE, "", "interrupted in a transaction", e);
    }
    if (over) {
      turn.unlock();
      throw new E2dbException(
          Reason.CLOSED, "", "the transaction has ended; use it and its tables only inside of it");
    }
  }

  @Override
  public boolean transactional() {
    return true;
  }

  @Override
  public Etcd etcd() {
    throw new IllegalStateException("a transaction reads at its own revision");
  }
}
