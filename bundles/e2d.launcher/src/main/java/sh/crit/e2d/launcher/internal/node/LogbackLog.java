package sh.crit.e2d.launcher.internal.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import sh.crit.e2d.internal.runtime.NodeLog;

/** Lets commands read the log and change its levels. Thread-safe. */
final class LogbackLog implements NodeLog {
  private final LoggerContext context;
  private final LogMemory memory;

  /** The original level of each logger whose level was changed; null if it had none. */
  private final Map<String, Level> original = new HashMap<>();

  LogbackLog(LoggerContext context, LogMemory memory) {
    this.context = context;
    this.memory = memory;
  }

  /** Returns a level's name. It is interned, because each log entry in memory refers to one. */
  static String name(Level level) {
    return level.toString().toLowerCase(Locale.ROOT).intern();
  }

  @Override
  public List<LogLine> lines() {
    return memory.after(0);
  }

  @Override
  public List<LogLine> awaitAfter(long number) throws InterruptedException {
    memory.awaitAfter(number);
    return memory.after(number);
  }

  @Override
  public synchronized List<LoggerLevel> levels() {
    return context.getLoggerList().stream().map(this::level).toList();
  }

  private LoggerLevel level(Logger logger) {
    Logger from = logger;
    while (from.getLevel() == null) {
      int end = Math.max(from.getName().lastIndexOf('.'), from.getName().lastIndexOf('$'));
      from =
          context.getLogger(end < 0 ? Logger.ROOT_LOGGER_NAME : from.getName().substring(0, end));
    }
    return new LoggerLevel(
        logger.getName(),
        name(logger.getEffectiveLevel()),
        from.getName(),
        original.containsKey(from.getName()));
  }

  @Override
  public synchronized void setLevel(String name, String level) {
    Logger logger = context.getLogger(name);
    if (!level.equals(DEFAULT)) {
      if (!original.containsKey(logger.getName())) {
        original.put(logger.getName(), logger.getLevel());
      }
      logger.setLevel(Level.toLevel(level, Level.INFO));
    } else if (original.containsKey(logger.getName())) {
      logger.setLevel(original.remove(logger.getName()));
    }
  }
}
