package sh.crit.e2d.spi.command;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * A streaming result that continues until the user presses Ctrl-C. Each part is printed when it
 * arrives, as text or as one JSON value. e2d requests the next part only after the user has
 * received the previous one.
 */
@ConsumerType
@FunctionalInterface
public interface EndlessAnswer {

  /** Waits for the next part. */
  CommandResult<?> next() throws InterruptedException;

  /** Wraps this stream in the result that the command must return. */
  default CommandResult<EndlessAnswer> result() {
    return new CommandResult<>(this, (feed, screen) -> "");
  }
}
