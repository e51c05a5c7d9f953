package sh.crit.e2d.common.process;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * What a program printed within a time and a size, because it may be anything: one that never ends,
 * or never stops printing.
 *
 * @param text the beginning, one character for each byte
 * @param ended whether it ended by itself in time
 * @param exitCode its exit code, meaningless unless it ended
 */
public record ProgramOutput(String text, boolean ended, int exitCode) {
  private static final long POLL_MILLIS = 5;

  /** Reads the output of a process, which does not outlive this call. */
  public static ProgramOutput of(Process process, Duration timeout, int mostBytes)
      throws IOException, InterruptedException {
    return of(process, timeout, mostBytes, text -> false, Duration.ZERO);
  }

  /**
   * The same, until it has printed enough.
   *
   * @param enough gets all that was printed so far
   * @param grace how long the output is still read after that, unless the process ends
   */
  public static ProgramOutput of(
      Process process,
      Duration timeout,
      int mostBytes,
      Predicate<CharSequence> enough,
      Duration grace)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    boolean satisfied = false;
    StringBuilder text = new StringBuilder();
    try (InputStream output = process.getInputStream()) {
      while (true) {
        // Before the last look, because this thread may stall while the program answers.
        boolean late = System.nanoTime() - deadline > 0;
        boolean ended = process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
        // Reads only what is there: a grandchild may keep the pipe open forever.
        int there = Math.min(output.available(), mostBytes - text.length());
        text.append(new String(output.readNBytes(there), StandardCharsets.ISO_8859_1));
        if (ended || text.length() >= mostBytes || late) {
          return new ProgramOutput(text.toString(), ended, ended ? process.exitValue() : -1);
        }
        if (!satisfied && there > 0 && enough.test(text)) {
          satisfied = true;
          deadline = System.nanoTime() + grace.toNanos();
        }
      }
    } finally {
      process.destroyForcibly();
    }
  }
}
