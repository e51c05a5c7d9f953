package sh.crit.e2d.internal.runtime;

import java.time.Instant;
import java.util.List;

/**
 * The log of the running node and its levels, for e2d's own commands. An OSGi service.
 *
 * <p><b>Lifecycle.</b> As that of the process. <b>Threading.</b> Any thread. A reader never delays
 * a thread that logs. <b>Errors.</b> None.
 */
public interface NodeLog {
  /** Stands for the level that a logger had when the node started. */
  String DEFAULT = "default";

  /**
   * An entry of the log.
   *
   * @param number counts the entries from 1, so that a reader notices which it has missed
   * @param level in lower case
   * @param text as in {@code e2d.log}, without the last line end
   */
  record LogLine(long number, Instant time, String level, String logger, String text) {}

  /**
   * The level that is in force for a logger, in lower case.
   *
   * @param from the logger that has this level: itself, or one above it
   * @param changed whether that level was set while the node runs
   */
  record LoggerLevel(String logger, String level, String from, boolean changed) {}

  /** The entries that are still in memory, the oldest first, without those of etcd. */
  List<LogLine> lines();

  /** Like {@link #lines}, but only those after a number. Waits until there is one. */
  List<LogLine> awaitAfter(long number) throws InterruptedException;

  /** All loggers that have been used, and those above them. */
  List<LoggerLevel> levels();

  /** Sets a level or {@link #DEFAULT}, until the process ends. */
  void setLevel(String logger, String level);
}
