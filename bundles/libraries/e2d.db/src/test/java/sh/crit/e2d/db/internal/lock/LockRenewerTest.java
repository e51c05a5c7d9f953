package sh.crit.e2d.db.internal.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The loss of a lease is reported, whatever happens to its renewal. */
class LockRenewerTest {
  private static String lossWith(LockRenewer.Renewal renewal) {
    CompletableFuture<String> loss = new CompletableFuture<>();
    LockRenewer keeper = new LockRenewer("test", Duration.ofSeconds(4), renewal, loss::complete);
    keeper.start(Duration.ZERO);
    String reason = loss.orTimeout(30, TimeUnit.SECONDS).join();
    assertFalse(keeper.isAlive());
    return reason;
  }

  @Test
  void aPermanentErrorIsTheReason() {
    assertEquals(
        "its lease cannot be renewed: java.lang.NoClassDefFoundError: Missing",
        lossWith(timeout -> {
          throw new NoClassDefFoundError("Missing");
        }));
  }

  @Test
  void aRenewalIsRetriedAfterAnError() {
    AtomicInteger attempts = new AtomicInteger();
    assertEquals(
        "its lease has expired, or its key was deleted",
        lossWith(timeout -> {
          if (attempts.incrementAndGet() == 1) {
            throw new OutOfMemoryError();
          }
          return 0;
        }));
  }

  @Test
  void aRenewalThatHangsDoesNotDelayTheReport() {
    CountDownLatch answer = new CountDownLatch(1);
    try {
      assertEquals(
          "etcd has not answered for 4 s",
          lossWith(timeout -> {
            answer.await();
            return 60;
          }));
    } finally {
      answer.countDown();
    }
  }

  @Test
  void anInterruptIsALoss() {
    assertEquals(
        "its thread was interrupted",
        lossWith(timeout -> {
          throw new InterruptedException();
        }));
  }
}
