package sh.crit.e2d.web.internal.alert;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.common.process.ChildEnvironment;
import sh.crit.e2d.spi.http.Reply;

/**
 * Runs a shell command for each alert. The alert is passed in environment variables and never on
 * the command line, so that its text cannot inject shell commands.
 */
public final class AlertCommand implements Receiver {
  private static final int MAX_BYTES = 1 << 20;

  private final String line;
  private final Duration timeout;

  public AlertCommand(String line, Duration timeout) {
    this.line = line;
    this.timeout = timeout;
  }

  @Override
  public String key() {
    return "alerts.command";
  }

  @Override
  public String deliver(Alert alert, Optional<Alert> ended) {
    ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", line).redirectErrorStream(true);
    ChildEnvironment.isolate(builder);
    Map<String, String> environment = builder.environment();
    AlertBodies.fields(alert)
        .forEach((name, value) ->
            environment.put(
                "ALERT_" + name.toUpperCase(Locale.ROOT), value.replaceAll("\\p{Cntrl}", " ")));
    environment.put("ALERT_JSON", AlertBodies.json(alert));
    try {
      return await(builder.start());
    } catch (IOException e) {
      return "cannot be run: " + Reply.line(e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "was interrupted";
    }
  }

  /**
   * Waits for the command. If it hangs, its child processes are killed too, because killing only
   * the shell would leave them running.
   */
  private String await(Process process) throws IOException, InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    try (InputStream output = process.getInputStream()) {
      boolean ended = false;
      while (!ended && System.nanoTime() - end < 0) {
        ended = process.waitFor(20, TimeUnit.MILLISECONDS);
        byte[] there = output.readNBytes(output.available());
        printed.write(there, 0, Math.min(there.length, MAX_BYTES - printed.size()));
      }
      if (!ended) {
        return "did not finish within " + timeout.toSeconds() + " s";
      }
      String words = Reply.line(printed.toString(UTF_8));
      return process.exitValue() == 0
          ? ""
          : "ended with " + process.exitValue() + (words.isEmpty() ? "" : ": " + words);
    } finally {
      List<ProcessHandle> children = process.descendants().toList();
      process.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
