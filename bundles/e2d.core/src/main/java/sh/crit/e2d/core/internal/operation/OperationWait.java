package sh.crit.e2d.core.internal.operation;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** How an operation waits. Injected so that a simulator can advance its own time meanwhile. */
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

  /** Waits for this time. */
  void pause(long millis) throws InterruptedException;
}
