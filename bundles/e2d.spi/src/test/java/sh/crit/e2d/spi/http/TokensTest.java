package sh.crit.e2d.spi.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

class TokensTest {
  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void anInterruptEndsTheWaitForTheTokenOfAnotherThread() throws Exception {
    CountDownLatch asked = new CountDownLatch(1);
    CompletableFuture<Tokens.Token> answer = new CompletableFuture<>();
    Tokens tokens =
        new Tokens(() -> {
          asked.countDown();
          return answer.join();
        });
    FutureTask<String> first = new FutureTask<>(tokens::valid);
    new Thread(first).start();
    asked.await();
    try {
      tokens.forget();
      Thread.currentThread().interrupt();
      assertEquals(ErrorCode.CANCELLED, assertThrows(E2dException.class, tokens::valid).code());
      assertTrue(Thread.interrupted());
    } finally {
      answer.complete(new Tokens.Token("late", Duration.ofHours(1)));
    }
    assertEquals("late", first.get());
  }
}
