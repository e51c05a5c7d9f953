package sh.crit.e2d.db.internal.txn;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.TxnResponse;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.etcd.OutcomeUnknown;
import sh.crit.e2d.db.internal.key.Layout;
import sh.crit.e2d.db.internal.schema.TableState;

/** Runs transactions, and repeats them after conflicts. Safe for use by several threads. */
public final class Transactions implements AutoCloseable {
  private static final long MAX_PAUSE_MILLIS = 100;
  private static final long TURN_MILLIS = 500;

  private final Etcd etcd;
  private final IdempotencyTokens marks;
  private final Commit.Limits limits;
  private final int retries;
  private final Consumer<OpenTable> refresh;

  /**
   * A transaction takes this lock before it retries, so that the retrying threads of one process do
   * not keep conflicting with each other. If the wait times out, it retries without the lock.
   */
  private final Semaphore turn = new Semaphore(1, true);

  /**
   * Creates the transaction runner.
   *
   * @param refresh reads a table's description (its schema in etcd) again, and throws if it no
   *     longer matches the model
   */
  public Transactions(Etcd etcd, Layout layout, E2dbConfig config, Consumer<OpenTable> refresh) {
    this.etcd = etcd;
    this.marks = new IdempotencyTokens(etcd, layout);
    this.limits = new Commit.Limits(config.operationLimit(), config.byteLimit());
    this.retries = config.retries();
    this.refresh = refresh;
  }

  /** The work of a transaction. */
  public interface Work<R, X extends Exception> {
    R run(Attempt attempt) throws X;
  }

  /**
   * Runs the work, and commits its changes.
   *
   * @throws E2dbException CONFLICT if every attempt failed
   */
  public <R, X extends Exception> R run(Work<R, X> work) throws X {
    boolean alone = false;
    String last = "";
    try {
      for (int tried = 0; tried <= retries; tried++) {
        if (tried > 0) {
          alone = alone || turn.tryAcquire(TURN_MILLIS, TimeUnit.MILLISECONDS);
          pause(tried);
        }
        Result<R> now = attempt(work);
        if (now.problem() == null) {
          return now.result();
        }
        last = now.problem();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new E2dbException(Reason.UNAVAILABLE, "", "interrupted between two attempts", e);
    } finally {
      if (alone) {
        turn.release();
      }
    }
    throw new E2dbException(
        Reason.CONFLICT,
        "",
        "the transaction was attempted "
            + (retries == 0 ? "once" : (retries + 1) + " times")
            + ": "
            + last
            + "; reduce concurrent writes to the same rows, or raise E2dbConfig.withRetries");
  }

  /**
   * The result of an attempt.
   *
   * @param problem why the attempt failed; null if it was committed
   */
  private record Result<R>(R result, String problem) {}

  private <R, X extends Exception> Result<R> attempt(Work<R, X> work) throws X {
    Attempt attempt = new Attempt(etcd, limits.operations());
    boolean committed = false;
    String problem;
    try {
      R result = work.run(attempt);
      committed = commit(attempt);
      if (committed) {
        return new Result<>(result, null);
      }
      problem = "other transactions changed what it had read";
    } catch (Conflict e) {
      problem = e.getMessage() + " was changed";
    } catch (E2dbException e) {
      if (e.reason() != Reason.COMPACTED) {
        throw e;
      }
      problem = "what it read was compacted meanwhile";
    } finally {
      attempt.end(committed);
    }
    attempt.tables().forEach(refresh);
    return new Result<>(null, problem);
  }

  /** Reads a table's description again, and throws if it no longer matches the model. */
  public void refresh(OpenTable table) {
    refresh.accept(table);
  }

  private void pause(int tried) {
    long longest = Math.min(MAX_PAUSE_MILLIS, 1L << Math.min(tried, 10));
    etcd.pause(ThreadLocalRandom.current().nextLong(longest + 1));
  }

  private boolean commit(Attempt attempt) {
    Commit commit = new Commit(attempt, limits);
    if (commit.isEmpty()) {
      verifyDescriptions(attempt);
      return true;
    }
    IdempotencyTokens.Token mark = marks.acquire();
    ByteString id = marks.transaction();
    TxnResponse response;
    try {
      response =
          etcd.once(
              commit.request(mark, id),
              () -> {
                verifyDescriptions(attempt);
                attempt.written().forEach(WriteSet::announceExpiry);
              });
    } catch (OutcomeUnknown e) {
      long found = marks.resolve(mark, id, e);
      if (found == 0 && e.refusal().isPresent()) {
        throw e.refusal().get();
      }
      return found != 0 && applied(commit, found);
    } catch (E2dbException | Conflict e) {
      // The request was refused and had no effect, so the idempotency token is unchanged.
      marks.release(mark);
      throw e;
    }
    if (response.getSucceeded()) {
      long written = response.getHeader().getRevision();
      mark.written(written);
      marks.release(mark);
      return applied(commit, written);
    }
    release(mark, response);
    commit.refused(response);
    return false;
  }

  /**
   * Checks the content of the tables' descriptions after a reconnect. Requests only compare a
   * description's revision, and a restored cluster can have different content at that revision.
   */
  private void verifyDescriptions(Attempt attempt) {
    for (OpenTable table : attempt.tables()) {
      boolean reconnected = table.connection() != etcd.connection();
      if (reconnected) {
        refresh.accept(table);
      }
      TableState used = attempt.state(table);
      // After a reconnect, also retry if a unique constraint is still being built, because it was
      // checked against cached values that a restore may have changed.
      if (used.contradicts(table.state()) || (reconnected && table.hasNewUnique(used))) {
        throw new Conflict("the description of " + table.model().name());
      }
    }
  }

  private static boolean applied(Commit commit, long revision) {
    commit.applied(revision);
    return true;
  }

  /**
   * Releases the idempotency token if it is unchanged. Otherwise the token was deleted with its
   * lease, or cleared after a restore, so all idle tokens are discarded too.
   */
  private void release(IdempotencyTokens.Token mark, TxnResponse response) {
    var found = response.getResponses(0).getResponseRange().getKvsList();
    if (!found.isEmpty() && found.get(0).getModRevision() == mark.revision()) {
      marks.release(mark);
    } else {
      marks.lost();
    }
  }

  @Override
  public void close() {
    marks.close();
  }
}
