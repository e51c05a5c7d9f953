package sh.crit.e2d.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class SideChannelTest {
  private static final Duration LONG = Duration.ofSeconds(20);
  private final List<String> written = new CopyOnWriteArrayList<>();
  private final Semaphore gate = new Semaphore(0);

  private SideChannel channel(Duration patience) {
    return new SideChannel(
        new SideChannel.Setup("the log", "read it", "test", 4, patience),
        missing -> written.add(missing + " missing"));
  }

  @Test
  void dropsWhatHasNoSpaceMinorLinesFirstAndTellsTheGap() {
    SideChannel channel = channel(LONG);
    channel.offer(1, gate::acquireUninterruptibly);
    for (String line : List.of("a", "b")) {
      channel.offerMinor(1, () -> written.add(line));
    }
    for (String line : List.of("C", "D", "E")) {
      channel.offer(1, () -> written.add(line));
    }
    assertFalse(channel.flush(Duration.ofMillis(10)));

    gate.release();

    assertTrue(channel.flush(LONG));
    assertEquals(List.of("a", "C", "D", "2 missing"), written);
    assertEquals(List.of("the log has a gap; 2 lines were dropped; read it"), channel.warnings());
  }

  @Test
  void warnsWhileAWriteIsBlockedAndDoesNotWaitForIt() {
    SideChannel channel = channel(Duration.ZERO);
    assertTrue(channel.warnings().isEmpty());

    channel.offer(1, gate::acquireUninterruptibly);

    assertFalse(channel.flush(Duration.ofDays(1)));
    assertEquals(List.of("the log is blocked; read it"), channel.warnings());
    gate.release();
  }

  @Test
  void countsLinesThatFailAndGoesOn() {
    SideChannel channel = channel(LONG);
    channel.offer(
        1,
        () -> {
          throw new OutOfMemoryError();
        });
    channel.offer(
        1,
        () -> {
          throw new IOException("Broken pipe");
        });
    channel.flush(LONG);
    assertEquals(
        List.of("the log cannot be written: Broken pipe; 2 lines were dropped; read it"),
        channel.warnings());

    channel.offer(100, () -> written.add("larger than the room"));

    channel.flush(LONG);
    assertEquals(List.of("larger than the room", "2 missing"), written);
  }
}
