package sh.crit.e2d.spi.command;

import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;
import sh.crit.e2d.api.error.E2dException;

/**
 * Carries out a command in the running node. The class is a component of Declarative Services with
 * its default name, and declares the command with {@link CommandSpec}.
 *
 * <p>Lifecycle: the component is created for a call. While one of its references is missing, the
 * user gets {@link CommandSpec#unavailable}.
 *
 * <p>Threading: calls may overlap, and may block.
 *
 * <p>Errors: the user gets the message of an {@link E2dException}, and the exit code that belongs
 * to its error code.
 *
 * <p>Cancellation: the thread is interrupted when the user presses Ctrl-C or disconnects.
 */
@ConsumerType
public interface Command {

  /**
   * Returns the answer, and prints nothing. The call has already been validated against the
   * command's declaration.
   */
  CommandResult<?> run(Call call) throws E2dException;

  /** Returns the shell's Tab completions for the word after the call's arguments so far. */
  default List<String> complete(Call call) {
    return List.of();
  }
}
