package sh.crit.e2d.core.internal.engine;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever happens to background work, its caller gets a result or a failure. */
class ThreadSchedulerTest {
  @ParameterizedTest
  @ValueSource(
      classes = {
        NoClassDefFoundError.class,
        OutOfMemoryError.class,
        StackOverflowError.class,
        IllegalStateException.class
      })
  void noFailureIsTheEndOfAllAnswers(Class<? extends Throwable> kind) throws Exception {
    CompletableFuture<Scheduler.Result<Object>> told = new CompletableFuture<>();
    try (ThreadScheduler scheduler = new ThreadScheduler()) {
      scheduler.call(
          "test",
          () -> {
            Throwable failure = kind.getDeclaredConstructor().newInstance();
            if (failure instanceof Error error) {
              throw error;
            }
            throw (Exception) failure;
          },
          told::complete);

      assertFalse(told.get(30, TimeUnit.SECONDS).ok());
    }
  }

  @Test
  void repeatedWorkOutlivesItsFailuresAndEndsWithTheScheduler() throws Exception {
    BlockingQueue<Thread> turns = new LinkedBlockingQueue<>();
    Thread thread;
    try (ThreadScheduler scheduler = new ThreadScheduler()) {
      scheduler.repeat(
          "test",
          Duration.ofMillis(1),
          () -> {
            turns.add(Thread.currentThread());
            Thread.currentThread().interrupt();
            throw new IllegalStateException("each turn fails");
          });
      thread = turns.poll(30, TimeUnit.SECONDS);
      assertSame(thread, turns.poll(30, TimeUnit.SECONDS));
    }
    thread.join(30_000);
    assertFalse(thread.isAlive());
  }
}
