package sh.crit.e2d.etcd.supervisor.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("long")
class ProcessMonitorTest {
  @TempDir Path dir;

  @Test
  void aClientWritesNoLinesOfItsOwnIntoTheLog() throws Exception {
    String log =
        "{\"level\":\"warn\",\"msg\":\"rejected\",\"server-name\":\"a\\nERROR\\u001b[2J\"}\n";
    assertEquals(List.of("a ERROR [2J"), forwardedFields(log, false));
  }

  @Test
  void closedPortsAreNoErrorsAtAStop() throws Exception {
    String log =
        """
        {"level":"error","msg":"rejected","error":"http: Server closed"}
        {"level":"warn","msg":"rejected","error":"accept tcp [::1]:1: use of closed network connection"}
        {"level":"error","msg":"rejected","error":"input/output error"}
        """;
    assertEquals(List.of("input/output error"), forwardedFields(log, true));
    assertEquals(3, forwardedFields(log, false).size());
  }

  @Test
  void onlyTheWarningsOfAStartAreForwarded() throws Exception {
    String log =
        """
        {"level":"info","msg":"rejected","error":"routine"}
        {"level":"warn","msg":"rejected","error":"unusual"}
        """;
    assertEquals(List.of("unusual"), forwardedFields(log, false));
  }

  /** Returns the first field of each line that says "rejected" and reaches e2d's log. */
  private List<Object> forwardedFields(String log, boolean stopping) throws Exception {
    LogFiles logs = new LogFiles(dir, 1000);
    Files.writeString(logs.current(), log);
    Logger etcd = (Logger) LoggerFactory.getLogger("etcd");
    Level before = etcd.getLevel();
    ListAppender<ILoggingEvent> forwarded = new ListAppender<>();
    forwarded.start();
    etcd.addAppender(forwarded);
    etcd.setLevel(Level.INFO);
    try {
      ChildProcess process = ChildProcess.started(new ProcessBuilder("true").start(), "n1");
      ProcessMonitor monitor =
          new ProcessMonitor(
              process, logs, line -> {}, Optional::empty, () -> {}, () -> {}, exit -> {});
      if (stopping) {
        monitor.markStopping();
      }
      monitor.start();
      assertTrue(monitor.awaitEnd(Duration.ofMinutes(1)));
    } finally {
      etcd.setLevel(before);
      etcd.detachAppender(forwarded);
    }
    return forwarded.list.stream()
        .filter(event -> event.getMessage().equals("rejected"))
        .map(event -> event.getKeyValuePairs().get(1).value)
        .toList();
  }

  @Test
  void anEndIsReportedAlthoughTheLogHangsAndTheFirstReportFails() throws Exception {
    LogFiles logs = new LogFiles(dir, 1000);
    assertEquals(0, new ProcessBuilder("mkfifo", logs.current().toString()).start().waitFor());
    Process process = new ProcessBuilder("sh", "-c", "exit 3").start();
    AtomicBoolean first = new AtomicBoolean(true);
    List<Integer> codes = new CopyOnWriteArrayList<>();
    ProcessMonitor monitor =
        new ProcessMonitor(
            ChildProcess.started(process, "n1"),
            logs,
            line -> {},
            Optional::empty,
            () -> {},
            () -> {},
            exit -> {
              if (first.getAndSet(false)) {
                throw new OutOfMemoryError("as the test wants");
              }
              codes.add(exit.exitCode());
            });

    monitor.start();

    assertTrue(monitor.awaitEnd(Duration.ofMinutes(1)));
    assertEquals(List.of(3), codes);
    // Lets the thread that reads the log end.
    new RandomAccessFile(logs.current().toFile(), "rw").close();
  }
}
