package sh.crit.e2d.common.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ProgramOutputTest {
  private static final Duration HOUR = Duration.ofHours(1);

  /** Fails only when its input is closed. */
  private static Process failingLate() throws Exception {
    return new ProcessBuilder("sh", "-c", "echo serving; read line; echo failed; exit 1").start();
  }

  @Test
  void readsAFailureThatFollowsTheExpectedOutput() throws Exception {
    Process process = failingLate();
    Predicate<CharSequence> closingTheInput =
        text -> {
          new PrintStream(process.getOutputStream(), false, StandardCharsets.UTF_8).close();
          return true;
        };
    assertEquals(
        new ProgramOutput("serving\nfailed\n", true, 1),
        ProgramOutput.of(process, HOUR, 100, closingTheInput, HOUR));
  }

  @Test
  void endsTheProcessAfterTheGracePeriod() throws Exception {
    Process process = failingLate();
    assertEquals(
        new ProgramOutput("serving\n", false, -1),
        ProgramOutput.of(process, HOUR, 100, text -> true, Duration.ofMillis(20)));
    process.waitFor();
  }
}
