package sh.crit.e2d.gossip.internal;

import java.time.Duration;
import java.util.IllegalFormatException;
import org.jgroups.logging.CustomLogFactory;
import org.jgroups.logging.Log;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards JGroups' log to e2d's log. JGroups' warnings are logged at DEBUG, because they are about
 * normal events, such as a peer that disconnects or is not in the view yet, and some have stack
 * traces. Its errors become one-line warnings, at most once a minute per kind.
 */
final class QuietLog implements Log {
  private static final Logger LOG = LoggerFactory.getLogger("sh.crit.e2d.gossip.jgroups");
  private static final Throttle THROTTLE = new Throttle(System::nanoTime, Duration.ofMinutes(1));

  /**
   * Returns a factory that makes JGroups log through this class. JGroups classes that are already
   * loaded keep their loggers.
   */
  static CustomLogFactory factory() {
    return new CustomLogFactory() {
      @Override
      public Log getLog(Class<?> type) {
        return new QuietLog();
      }

      @Override
      public Log getLog(String category) {
        return new QuietLog();
      }
    };
  }

  @Override
  public boolean isFatalEnabled() {
    return LOG.isWarnEnabled();
  }

  @Override
  public boolean isErrorEnabled() {
    return LOG.isWarnEnabled();
  }

  @Override
  public boolean isWarnEnabled() {
    return LOG.isDebugEnabled();
  }

  @Override
  public boolean isInfoEnabled() {
    return LOG.isDebugEnabled();
  }

  @Override
  public boolean isDebugEnabled() {
    return LOG.isDebugEnabled();
  }

  @Override
  public boolean isTraceEnabled() {
    return LOG.isTraceEnabled();
  }

  @Override
  public void fatal(String message) {
    logError(message, message);
  }

  @Override
  public void fatal(String format, Object... args) {
    logError(format, text(format, args));
  }

  @Override
  public void fatal(String message, Throwable cause) {
    logError(message, message + ": " + cause);
  }

  @Override
  public void error(String message) {
    logError(message, message);
  }

  @Override
  public void error(String format, Object... args) {
    logError(format, text(format, args));
  }

  @Override
  public void error(String message, Throwable cause) {
    logError(message, message + ": " + cause);
  }

  @Override
  public void warn(String message) {
    LOG.debug("{}", message);
  }

  @Override
  public void warn(String format, Object... args) {
    debug(format, args);
  }

  @Override
  public void warn(String message, Throwable cause) {
    LOG.debug("{}: {}", message, cause.toString());
  }

  @Override
  public void info(String message) {
    LOG.debug("{}", message);
  }

  @Override
  public void info(String format, Object... args) {
    debug(format, args);
  }

  @Override
  public void debug(String message) {
    LOG.debug("{}", message);
  }

  @Override
  public void debug(String format, Object... args) {
    if (LOG.isDebugEnabled()) {
      LOG.debug("{}", text(format, args));
    }
  }

  @Override
  public void debug(String message, Throwable cause) {
    LOG.debug(message, cause);
  }

  @Override
  public void trace(Object message) {
    LOG.trace("{}", message);
  }

  @Override
  public void trace(String message) {
    LOG.trace("{}", message);
  }

  @Override
  public void trace(String format, Object... args) {
    if (LOG.isTraceEnabled()) {
      LOG.trace("{}", text(format, args));
    }
  }

  @Override
  public void trace(String message, Throwable cause) {
    LOG.trace(message, cause);
  }

  @Override
  public void setLevel(String level) {
    // Does nothing, because the logging configuration sets the level.
  }

  @Override
  public String getLevel() {
    return LOG.isTraceEnabled() ? "trace" : LOG.isDebugEnabled() ? "debug" : "warn";
  }

  private static void logError(String kind, String text) {
    if (THROTTLE.permits(kind)) {
      LOG.warn("{}", text.lines().findFirst().orElse(""));
    } else {
      LOG.debug("{}", text);
    }
  }

  // The formats come from JGroups and are known only at run time.
  @SuppressWarnings("AnnotateFormatMethod")
  private static String text(String format, Object... args) {
    try {
      return String.format(format, args);
    } catch (IllegalFormatException e) {
      return format;
    }
  }
}
