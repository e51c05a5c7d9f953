package sh.crit.e2d.core.internal.engine;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.internal.runtime.Loop;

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
          Loop.BRIEF,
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

  @Test
  void decisionsThatKeepFailingAreReportedUntilOneSucceeds() throws Exception {
    CompletableFuture<List<String>> during = new CompletableFuture<>();
    CompletableFuture<List<String>> after = new CompletableFuture<>();
    try (ThreadScheduler scheduler = new ThreadScheduler()) {
      for (int i = 0; i < 3; i++) {
        scheduler.execute(() -> {
          throw new StackOverflowError();
        });
      }
      scheduler.execute(() -> during.complete(Loop.problems()));
      scheduler.execute(() -> after.complete(Loop.problems()));

      String failing = "the decision loop keeps failing with java.lang.StackOverflowError";
      assertTrue(during.get(30, TimeUnit.SECONDS).toString().contains(failing));
      assertFalse(after.get(30, TimeUnit.SECONDS).toString().contains(failing));
    }
  }

  @Test
  void aCallThatHangsIsReportedAndEndsWithAFailure() throws Exception {
    CompletableFuture<Scheduler.Result<Object>> told = new CompletableFuture<>();
    CompletableFuture<Thread> worker = new CompletableFuture<>();
    try (ThreadScheduler scheduler = new ThreadScheduler()) {
      scheduler.call(
          "discovery",
          Duration.ZERO,
          () -> {
            worker.complete(Thread.currentThread());
            return new CompletableFuture<>().get();
          },
          told::complete);
      worker.get(30, TimeUnit.SECONDS);
      assertTrue(Loop.problems().toString().contains("(discovery) is stalled"));

      scheduler.repeat("the watch", Duration.ofMillis(1), Loop.BRIEF, Loop::interruptStuck);

      assertFalse(told.get(30, TimeUnit.SECONDS).ok());
      assertFalse(Loop.problems().toString().contains("(discovery)"));
    }
  }
}
