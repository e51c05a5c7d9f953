package sh.crit.e2d.common.process;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The output of a process, read with a time limit and a size limit, because the process may never
 * exit or never stop printing.
 *
 * @param text the beginning of the output, one character for each byte
 * @param ended whether the process exited in time, without being killed
 * @param exitCode the exit code; only meaningful if {@code ended} is true
 */
public record ProgramOutput(String text, boolean ended, int exitCode) {
  private static final long POLL_MILLIS = 5;

  /** Reads the output of a process, and then kills the process if it is still running. */
  public static ProgramOutput of(Process process, Duration timeout, int mostBytes)
      throws IOException, InterruptedException {
    return of(process, timeout, mostBytes, text -> false, Duration.ZERO);
  }

  /**
   * Reads the output of a process until it has printed enough, and then kills it.
   *
   * @param enough tests whether the output so far is sufficient
   * @param grace how long to keep reading once the output is sufficient, unless the process exits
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
        // Check the deadline before reading, so that output which arrives while this thread is
        // stalled is still read.
        boolean late = System.nanoTime() - deadline > 0;
        boolean ended = process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
        // Read only the available bytes, because a grandchild process may keep the pipe open
        // forever.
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
