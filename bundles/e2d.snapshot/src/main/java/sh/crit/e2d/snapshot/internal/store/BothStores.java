package sh.crit.e2d.snapshot.internal.store;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/** Makes the same call to two stores at once, so that one that hangs does not block the caller. */
public record BothStores(ExecutorService threads) {
  private static final Logger LOG = LoggerFactory.getLogger(BothStores.class);

  /** A call to one store. */
  public interface StoreCall<S, T> {
    T on(S store) throws E2dException;
  }

  /**
   * Returns the results of the calls that succeed, in the order in which they end.
   *
   * @param grace how long the other call may still take after one has succeeded
   * @throws E2dException if no call succeeds; a failure that a retry may overcome is preferred
   */
  public <S, T> List<T> call(List<S> stores, Duration grace, StoreCall<S, T> call)
      throws E2dException {
    CompletionService<T> calls = new ExecutorCompletionService<>(threads);
    List<Future<T>> all = stores.stream().map(store -> calls.submit(() -> call.on(store))).toList();
    List<T> results = new ArrayList<>();
    List<E2dException> failures = new ArrayList<>();
    try {
      for (int i = 0; i < all.size(); i++) {
        Future<T> ended =
            results.isEmpty() ? calls.take() : calls.poll(grace.toNanos(), TimeUnit.NANOSECONDS);
        try {
          if (ended != null) {
            results.add(result(ended));
          }
        } catch (E2dException e) {
          LOG.debug("one of two stores has failed", e);
          failures.add(e);
        }
      }
    } catch (InterruptedException e) {
      throw interrupted(e);
    } finally {
      all.forEach(each -> each.cancel(true));
    }
    if (results.isEmpty()) {
      throw Collections.min(
          failures, Comparator.comparing(e -> e.code() == ErrorCode.PRECONDITION_FAILED));
    }
    return results;
  }

  /** Waits for a call, and throws what it has thrown. */
  public static <T> T result(Future<T> call) throws E2dException {
    try {
      return call.get();
    } catch (InterruptedException e) {
      throw interrupted(e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof E2dException failure) {
        throw failure;
      }
      throw new IllegalStateException("a call to a backup store has failed", e);
    }
  }

  private static E2dException interrupted(InterruptedException e) {
    return Failures.interrupted(
        "snapshot.store", "", "interrupted while the backup stores were used", e);
  }
}
