package sh.crit.e2d.common.files;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class SyncingOutputTest {
  private static final byte[] STEP = {1, 2, 3, 4};

  private final ByteArrayOutputStream written = new ByteArrayOutputStream();
  private final AtomicInteger syncs = new AtomicInteger();

  @Test
  void syncsWhileMoreIsWritten() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch goOn = new CountDownLatch(1);
    SyncingOutput out =
        new SyncingOutput(
            written,
            () -> {
              syncs.incrementAndGet();
              begun.countDown();
              awaitQuietly(goOn);
            },
            STEP.length);

    out.write(STEP);
    assertTrue(begun.await(1, TimeUnit.MINUTES));
    out.write(9);
    Thread.currentThread().interrupt();
    assertThrows(InterruptedIOException.class, () -> out.write(STEP), "a second step waits");
    assertTrue(Thread.interrupted());
    assertEquals(1, syncs.get(), "one at a time");
    goOn.countDown();
    out.write(8);
    out.settle();

    assertEquals(2, syncs.get(), "later data is synced next");
    assertArrayEquals(new byte[] {1, 2, 3, 4, 9, 1, 2, 3, 4, 8}, written.toByteArray());
  }

  private static void awaitQuietly(CountDownLatch latch) throws IOException {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
  }

  /**
   * The kernel reports the failure only once, but an object whose data is not on the disk must
   * never be completed.
   */
  @Test
  void aFailureOfTheDiskIsReportedAtEachLaterCall() throws Exception {
    SyncingOutput out =
        new SyncingOutput(
            written,
            () -> {
              if (syncs.getAndIncrement() == 0) {
                throw new IOException("No space left on device");
              }
            },
            STEP.length);
    out.write(STEP);

    for (int i = 0; i < 3; i++) {
      IOException told = assertThrows(IOException.class, out::settle);
      assertEquals("No space left on device", told.getMessage());
    }
    assertThrows(IOException.class, () -> out.write(STEP));
    assertThrows(IOException.class, out::settle);
  }

  @Test
  void onlyLittleRemainsForTheEnd() throws Exception {
    SyncingOutput out = new SyncingOutput(written, syncs::incrementAndGet, 100);
    out.write(STEP);
    out.settle();

    assertEquals(0, syncs.get());
  }
}
