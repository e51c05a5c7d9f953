package sh.crit.e2d.spi.command;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * An answer that goes on until the user presses Ctrl-C. Each part is printed when it comes, as text
 * or as one JSON value. e2d requests the next part only after the user has received the previous
 * one.
 */
@ConsumerType
@FunctionalInterface
public interface EndlessAnswer {

  /** Waits for the next part. */
  CommandResult<?> next() throws InterruptedException;

  /** What the command returns. */
  default CommandResult<EndlessAnswer> result() {
    return new CommandResult<>(this, (feed, screen) -> "");
  }
}
