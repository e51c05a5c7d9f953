package sh.crit.e2d.internal.runtime;

import java.time.Instant;
import java.util.List;

/**
 * The log of the running node and its levels, for e2d's own commands. An OSGi service.
 *
 * <p><b>Lifecycle.</b> Lives as long as the process. <b>Threading.</b> May be called from any
 * thread. A reader never delays a thread that logs. <b>Errors.</b> None.
 */
public interface NodeLog {
  /** Stands for the level that a logger had when the node started. */
  String DEFAULT = "default";

  /**
   * An entry of the log.
   *
   * @param number a sequence number from 1, so that a reader can detect missed entries
   * @param level the level in lower case
   * @param text the entry as in {@code e2d.log}, without the final line ending
   */
  record LogLine(long number, Instant time, String level, String logger, String text) {}

  /**
   * The level that is in force for a logger, in lower case.
   *
   * @param from the logger on which this level is set: the logger itself, or an ancestor
   * @param changed whether the level was set at runtime
   */
  record LoggerLevel(String logger, String level, String from, boolean changed) {}

  /** The entries that are still in memory, the oldest first, without those of etcd. */
  List<LogLine> lines();

  /** Like {@link #lines}, but only entries after the given number. Waits until there is one. */
  List<LogLine> awaitAfter(long number) throws InterruptedException;

  /** Returns the levels of all loggers that have been used, and of their ancestors. */
  List<LoggerLevel> levels();

  /** Sets a logger's level, or resets it with {@link #DEFAULT}, until the process exits. */
  void setLevel(String logger, String level);
}
