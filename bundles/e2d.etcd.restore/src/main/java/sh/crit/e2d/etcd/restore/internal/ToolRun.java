package sh.crit.e2d.etcd.restore.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.common.process.ChildEnvironment;

/**
 * One run of an etcd binary, such as the restore tool.
 *
 * <p>Its output is read from a pipe, because on a full disk a file would stay empty. Only the
 * beginning of a long output is kept, because a crash prints its reason first and then stack
 * traces.
 *
 * @param exitCode the exit code, or 128 plus the number of the signal that killed the tool
 * @param output the beginning of what the tool printed
 */
record ToolRun(int exitCode, String output) {
  private static final int KEPT_BYTES = 64 * 1024;
  private static final int CHUNK = 8 * 1024;
  private static final long POLL_MILLIS = 10;
  private static final int SIGNALLED = 128;

  boolean succeeded() {
    return exitCode == 0;
  }

  /** Whether a signal killed the tool. */
  boolean killed() {
    return exitCode > SIGNALLED;
  }

  /**
   * Runs the tool until it exits or stalls. The started process never outlives this call.
   *
   * @param directory its working directory
   * @throws IOException if it cannot be executed
   * @throws InterruptedException if the thread was interrupted; the process has been killed
   */
  static ToolRun of(List<String> command, Path directory) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
    ChildEnvironment.isolate(builder);
    // etcdctl 3.4 would use the v2 API if a distribution has changed the default.
    builder.environment().put("ETCDCTL_API", "3");
    Process process = builder.start();
    Watchdog.of(process, Watchdog.PATIENCE);
    try (InputStream output = process.getInputStream()) {
      return listen(process, output);
    } finally {
      end(process);
    }
  }

  private static ToolRun listen(Process process, InputStream output)
      throws IOException, InterruptedException {
    StringBuilder text = new StringBuilder();
    while (true) {
      boolean ended = process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
      // Reads only what is available, because a blocking read ignores interrupts.
      for (int ready = output.available(); ready > 0; ready = output.available()) {
        byte[] bytes = output.readNBytes(Math.min(ready, CHUNK));
        int space = Math.max(0, Math.min(bytes.length, KEPT_BYTES - text.length()));
        text.append(new String(bytes, 0, space, StandardCharsets.ISO_8859_1));
      }
      if (ended) {
        return new ToolRun(process.exitValue(), text.toString());
      }
    }
  }

  /**
   * Kills the process and waits for its exit despite interrupts, because it must not write to files
   * that are about to be deleted.
   */
  private static void end(Process process) {
    process.destroyForcibly();
    process.onExit().join();
  }
}
