package sh.crit.e2d.snapshot.internal.incremental.chunk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

class ReadAheadTest {
  private static final List<Integer> OBJECTS = IntStream.range(0, 100).boxed().toList();

  private static boolean opens(CountDownLatch latch) {
    try {
      return latch.await(30, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      return false;
    }
  }

  @ParameterizedTest
  @CsvSource({"1000, 32", "50000000, 4"})
  void manySmallObjectsAreReadAtATimeButFewLargeOnes(long size, int together) throws Exception {
    CountDownLatch begun = new CountDownLatch(together);
    AtomicInteger furthest = new AtomicInteger();
    ReadAhead.Reading<Integer, Integer> reading =
        object -> {
          furthest.accumulateAndGet(object, Math::max);
          begun.countDown();
          assertTrue(opens(begun));
          return object;
        };
    try (var ahead = new ReadAhead<>("store", OBJECTS, object -> size, object -> false, reading)) {
      for (int object : OBJECTS) {
        assertEquals(object, ahead.next());
        assertTrue(furthest.get() < object + together);
      }
    }
  }

  @Test
  void aFailureComesInItsTurnAndClosingEndsTheRest() throws Exception {
    E2dException failure = new E2dException(ErrorCode.NOT_FOUND, "store", "1", "is missing");
    CountDownLatch failed = new CountDownLatch(1);
    AtomicInteger waiting = new AtomicInteger();
    ReadAhead.Reading<Integer, Boolean> reading =
        object -> {
          if (object == 1) {
            failed.countDown();
            throw failure;
          }
          waiting.incrementAndGet();
          boolean opened = opens(object == 0 ? failed : new CountDownLatch(1));
          waiting.decrementAndGet();
          return opened;
        };
    try (var ahead = new ReadAhead<>("store", OBJECTS, object -> 1, object -> false, reading)) {
      assertTrue(ahead.next());
      assertSame(failure, assertThrows(E2dException.class, ahead::next));
    }
    assertEquals(0, waiting.get());
  }
}
