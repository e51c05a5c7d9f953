package sh.crit.e2d.internal.runtime;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class LoopTest {
  private final List<Throwable> logged = new CopyOnWriteArrayList<>();

  private Loop loop(String name, Duration patience) {
    return new Loop(name, patience, (line, e) -> logged.add(e));
  }

  private static void runOutOfMemory() {
    throw new OutOfMemoryError("Java heap\nspace");
  }

  @Test
  void goesOnAfterErrorsInterruptsAndALogThatFailsToo() throws Exception {
    CountDownLatch turns = new CountDownLatch(3);
    Loop loop = new Loop("the test", Loop.BRIEF, (line, e) -> runOutOfMemory());
    Runnable work =
        () -> {
          turns.countDown();
          Thread.currentThread().interrupt();
          throw new NoClassDefFoundError();
        };

    Thread thread = loop.start("test", Duration.ZERO, Duration.ofMillis(1), work);

    assertTrue(turns.await(20, SECONDS));
    loop.close();
    thread.join(20_000);
    assertFalse(thread.isAlive());
  }

  @Test
  void closingEndsAPause() throws Exception {
    AtomicInteger turns = new AtomicInteger();
    Loop loop = loop("the test", Loop.BRIEF);
    Thread thread = loop.start("test", Loop.LASTING, Loop.LASTING, turns::incrementAndGet);

    loop.close();

    thread.join(20_000);
    assertFalse(thread.isAlive());
    assertEquals(0, turns.get());
  }

  @Test
  void wakingEndsAPauseAndIsNotLostDuringATurn() throws Exception {
    BlockingQueue<Boolean> turns = new LinkedBlockingQueue<>();
    try (Loop loop = loop("the test", Loop.BRIEF)) {
      Loop.PacedTurn work =
          woken -> {
            if (!woken) {
              loop.wake();
            }
            turns.add(woken);
            return Loop.LASTING;
          };
      new Thread(() -> loop.repeat(Duration.ZERO, work, Loop.LASTING)).start();

      assertEquals(false, turns.poll(20, SECONDS));
      assertEquals(true, turns.poll(20, SECONDS));
      loop.wake();
      assertEquals(true, turns.poll(20, SECONDS));
    }
  }

  @Test
  void goesOnWithATimerAfterErrorsOfTheTurnAndOfTheTimer() {
    List<Long> pauses = new ArrayList<>();
    List<Runnable> due = new ArrayList<>();
    BiConsumer<Duration, Runnable> timer =
        (pause, task) -> {
          pauses.add(pause.toSeconds());
          if (pauses.size() == 2) {
            runOutOfMemory();
          }
          due.add(task);
        };
    Supplier<Duration> failsSecond = List.of(Duration.ofSeconds(2)).iterator()::next;
    try (Loop loop = loop("the test", Loop.BRIEF)) {
      loop.repeatOn(timer, Duration.ofSeconds(1), failsSecond, Duration.ofSeconds(3));
      due.remove(0).run();
      due.remove(0).run();
    }
    due.remove(0).run();

    assertEquals(List.of(1L, 2L, 2L, 3L), pauses);
    assertEquals(1, logged.size());
  }

  @Test
  void reportsRepeatedFailuresUntilATurnSucceeds() {
    try (Loop loop = loop("the counting", Loop.BRIEF)) {
      assertFalse(loop.turn(LoopTest::runOutOfMemory));
      assertEquals("later", loop.turn(() -> List.of("none").get(1), "later"));
      assertTrue(loop.problem().isEmpty());

      loop.turn(LoopTest::runOutOfMemory);

      assertEquals(3, logged.size());
      assertTrue(
          Loop.problems().stream()
              .anyMatch(line ->
                  line.startsWith(
                      "the counting keeps failing with java.lang.OutOfMemoryError: Java heap space;")));
      assertEquals("now", loop.turn(() -> "now", "later"));
      assertTrue(loop.problem().isEmpty());
    }
  }

  @Test
  void reportsATurnThatStandsStillAndLogsOnceWhere() throws Exception {
    Semaphore entered = new Semaphore(0);
    Semaphore gate = new Semaphore(0);
    try (Loop loop = loop("the waiting", Duration.ZERO)) {
      Runnable work =
          () -> {
            entered.release();
            gate.acquireUninterruptibly();
          };
      Thread thread = new Thread(() -> loop.turn(work));
      thread.start();
      entered.acquire();

      assertTrue(
          Loop.problems().stream().anyMatch(line -> line.startsWith("the waiting is stalled;")));
      assertTrue(loop.problem().isPresent());
      assertEquals(1, logged.size());
      assertTrue(
          Arrays.stream(logged.get(0).getStackTrace())
              .anyMatch(at -> at.getMethodName().equals("turn")));

      gate.release();
      thread.join();
      assertTrue(loop.problem().isEmpty());
    }
  }

  @Test
  void insistsWhileThereIsNoMemory() {
    AtomicInteger attempts = new AtomicInteger();

    Loop.retryWhileOutOfMemory(() -> {
      if (attempts.incrementAndGet() < 2) {
        runOutOfMemory();
      }
    });

    assertEquals(2, attempts.get());
  }

  @Test
  void interruptsATurnThatIsFoundWaitingTwiceAndGoesOn() throws Exception {
    try (Loop loop = loop("the waiting", Duration.ZERO)) {
      Semaphore gate = new Semaphore(0);
      CompletableFuture<Boolean> interruptedAfterwards = new CompletableFuture<>();
      Thread thread =
          new Thread(() -> {
            loop.turn(() -> waitUntilInterrupted(gate));
            interruptedAfterwards.complete(Thread.interrupted());
          });
      thread.start();
      gate.acquire();
      while (thread.getState() != Thread.State.WAITING) {
        Thread.onSpinWait();
      }

      Loop.interruptStuck();
      assertFalse(thread.isInterrupted() || interruptedAfterwards.isDone());
      Loop.interruptStuck();

      assertFalse(interruptedAfterwards.get(20, SECONDS));
      assertTrue(loop.problem().isEmpty());
      assertEquals(1, logged.size());
    }
  }

  private static void waitUntilInterrupted(Semaphore entered) {
    entered.release();
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void leavesATurnAloneThatIsAtWork() {
    try (Loop loop = loop("the computing", Duration.ZERO)) {
      Supplier<Boolean> work =
          () -> {
            Loop.interruptStuck();
            Loop.interruptStuck();
            return Thread.interrupted();
          };

      assertFalse(loop.turn(work, true));
      assertEquals(1, logged.size());
    }
  }
}
