package sh.crit.e2d.config.internal.values;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import sh.crit.e2d.common.concurrent.DaemonThreads;

/** Looks at a backup directory without waiting forever, because its file server may hang. */
public final class SlowFiles {
  private SlowFiles() {}

  /** Returns the result of {@code look}, or {@code otherwise} if it takes too long. */
  public static <T> T within(Duration timeout, Supplier<T> look, T otherwise) {
    return CompletableFuture.supplyAsync(
            look, task -> DaemonThreads.start("e2d-config-files", task))
        .completeOnTimeout(otherwise, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }
}
