package sh.crit.e2d.launcher.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.runtime.NodeLog;
import sh.crit.e2d.internal.runtime.NodeLog.LogLine;
import sh.crit.e2d.internal.runtime.NodeLog.LoggerLevel;

class LogMemoryTest {
  @Test
  void keepsTheLastEntriesWithinItsSpace() {
    LogMemory memory = new LogMemory();
    for (int i = 0; i < 100; i++) {
      memory.add(Instant.EPOCH, Level.INFO, "a", "entry " + i + " ".repeat(300_000) + "\n");
    }

    List<String> kept = memory.text().lines().map(String::strip).toList();

    assertEquals(IntStream.range(85, 100).mapToObj(i -> "entry " + i).toList(), kept);
  }

  @Test
  void detailsDisplaceOnlyEachOtherAndStayOutOfReports() {
    LogMemory memory = new LogMemory();
    memory.add(Instant.EPOCH, Level.WARN, "a", "important\n");
    for (int i = 0; i < 10_000; i++) {
      memory.add(Instant.EPOCH, Level.DEBUG, "a", "x".repeat(1023) + "\n");
    }

    List<LogLine> kept = memory.after(0);

    assertEquals(new LogLine(1, Instant.EPOCH, "warn", "a", "important"), kept.get(0));
    assertEquals(1 + 256, kept.size());
    assertEquals(
        List.of(10_000L, 10_001L), memory.after(9_999).stream().map(LogLine::number).toList());
    assertEquals("important\n", memory.text());
  }

  @Test
  void aLevelGoesBackToWhatItWasAtTheStart() {
    LoggerContext context = new LoggerContext();
    context.getLogger("a").setLevel(Level.WARN);
    context.getLogger("a.b.C");
    NodeLog log = new LogbackLog(context, new LogMemory());

    log.setLevel("a", "error");
    log.setLevel("a", "info");
    log.setLevel("a.b", "debug");
    assertTrue(log.levels().contains(new LoggerLevel("a.b.C", "debug", "a.b", true)));

    log.setLevel("a.b", NodeLog.DEFAULT);
    log.setLevel("a", NodeLog.DEFAULT);
    assertTrue(log.levels().contains(new LoggerLevel("a.b.C", "warn", "a", false)));
  }
}
