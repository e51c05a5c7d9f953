package sh.crit.e2d.core.internal.service;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.concurrent.DaemonThreads;

/**
 * Runs a request to etcd that an operator is waiting for. Each request gets its own thread and is
 * abandoned at its deadline, because a login or a DNS lookup may block beyond that deadline.
 */
public final class Inquiry {
  private static final Logger LOG = LoggerFactory.getLogger(Inquiry.class);
  private static final Duration GRACE = Duration.ofMillis(250);
  private static final ThreadFactory THREADS = DaemonThreads.named("e2d-inquiry");

  private Inquiry() {}

  /** A call that returns or fails by about its deadline. */
  public interface Call<T> {
    T until(Duration deadline) throws E2dException;
  }

  /** Starts the call without blocking. The result is empty if the call fails or times out. */
  public static <T> CompletableFuture<Optional<T>> start(Duration deadline, Call<T> call) {
    return CompletableFuture.supplyAsync(
            () -> answer(deadline, call), task -> THREADS.newThread(task).start())
        .completeOnTimeout(Optional.empty(), deadline.plus(GRACE).toNanos(), TimeUnit.NANOSECONDS);
  }

  private static <T> Optional<T> answer(Duration deadline, Call<T> call) {
    try {
      return Optional.of(call.until(deadline));
    } catch (E2dException e) {
      LOG.debug("etcd gave no answer: {}", e.getMessage());
      return Optional.empty();
    }
  }
}
