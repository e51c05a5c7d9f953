package sh.crit.e2d.core.internal.operation;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The way in which an operation waits. A simulator injects an implementation that advances the
 * simulated time instead.
 */
public interface OperationWait {
  /** Waits in real time and blocks the calling thread. */
  OperationWait REAL =
      new OperationWait() {
        @Override
        public void await(CompletableFuture<Void> done, long seconds)
            throws InterruptedException, ExecutionException, TimeoutException {
          done.get(seconds, TimeUnit.SECONDS);
        }

        @Override
        public void pause(long millis) throws InterruptedException {
          TimeUnit.MILLISECONDS.sleep(millis);
        }
      };

  /** Waits for the result, like {@link CompletableFuture#get(long, TimeUnit)} does. */
  void await(CompletableFuture<Void> done, long seconds)
      throws InterruptedException, ExecutionException, TimeoutException;

  /** Sleeps for the given time. */
  void pause(long millis) throws InterruptedException;
}
