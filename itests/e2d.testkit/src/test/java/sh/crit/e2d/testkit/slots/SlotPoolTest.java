package sh.crit.e2d.testkit.slots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SlotPoolTest {
  private static final int SLOTS = 3;

  @TempDir Path dir;

  /** Another JVM, which says that it has come, takes seats and ends. */
  static final class Guest {
    public static void main(String[] arguments) throws IOException {
      System.out.println("here");
      new SlotPool(Path.of(arguments[0]), SLOTS).take(Integer.parseInt(arguments[1])).close();
    }
  }

  private Process guest(int wanted) throws IOException {
    Process guest =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Guest.class.getName(),
                dir.resolve("room").toString(),
                Integer.toString(wanted))
            .start();
    assertEquals("here", guest.inputReader().readLine());
    return guest;
  }

  @Test
  void whoWantsMoreThanIsFreeWaitsUntilTheOthersHaveLeft() throws Exception {
    Closeable mine = new SlotPool(dir.resolve("room"), SLOTS).take(2);
    Process large;
    try (mine) {
      assertTrue(guest(1).waitFor(1, TimeUnit.MINUTES), "one seat is free");
      large = guest(SLOTS + 1);
      assertFalse(large.waitFor(1, TimeUnit.SECONDS), "two seats are taken");
    }

    assertTrue(large.waitFor(1, TimeUnit.MINUTES));
    assertEquals(0, large.exitValue());
  }
}
