package sh.crit.e2d.shell.internal;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import sh.crit.e2d.internal.runtime.NodeLog;

/** A log with two entries, to which a test adds more. */
final class FakeLog implements NodeLog {
  final BlockingQueue<LogLine> coming = new LinkedBlockingQueue<>();
  final Map<String, String> changed = new ConcurrentHashMap<>();
  final CountDownLatch interrupted = new CountDownLatch(1);

  static LogLine line(long number, String text) {
    return new LogLine(number, Instant.EPOCH, "info", "sh.crit.e2d.core.Loop", text);
  }

  @Override
  public List<LogLine> lines() {
    return List.of(line(1, "first"), line(2, "second\u001b[2J\n\tat here"));
  }

  @Override
  public List<LogLine> awaitAfter(long number) throws InterruptedException {
    try {
      return List.of(coming.take());
    } catch (InterruptedException e) {
      interrupted.countDown();
      throw e;
    }
  }

  @Override
  public List<LoggerLevel> levels() {
    return Stream.of("ROOT", "io.netty", "sh.crit", "sh.crit.e2d", "sh.crit.e2d.core.Loop")
        .map(name ->
            new LoggerLevel(
                name, changed.getOrDefault(name, "info"), name, changed.containsKey(name)))
        .toList();
  }

  @Override
  public void setLevel(String logger, String level) {
    changed.compute(logger, (name, before) -> level.equals(DEFAULT) ? null : level);
  }
}
