package sh.crit.e2d.spi.command;

import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;
import sh.crit.e2d.api.error.E2dException;

/**
 * Runs a command in the running node. An implementation is a Declarative Services component with
 * the default component name, and declares its command with {@link CommandSpec}.
 *
 * <p>Lifecycle: the component is created for a call. While one of its service references is
 * unsatisfied, the user gets the message in {@link CommandSpec#unavailable}.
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
   * Runs the command and returns its result, without printing anything. The call has already been
   * validated against the command's declaration.
   */
  CommandResult<?> run(Call call) throws E2dException;

  /** Returns the shell's tab completions for the word that follows the arguments typed so far. */
  default List<String> complete(Call call) {
    return List.of();
  }
}
