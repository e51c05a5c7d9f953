package sh.crit.e2d.launcher.internal;

import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.command.Call;

/**
 * A command that runs in the CLI process, with the permissions of its user. An implementing class
 * declares its commands with {@link CommandSpec}, and has a constructor that takes the {@link
 * OfflineContext}.
 */
interface OfflineCommand {

  /** Runs the command and returns the exit code. */
  int run(Call call) throws E2dException, InterruptedException;

  /** Returns the Tab completions for the word that follows the call's arguments. */
  default List<String> complete(Call call) {
    return List.of();
  }
}
