package sh.crit.e2d.launcher.internal;

import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.command.Call;

/**
 * Runs a command in the CLI process, with the permissions of its user. The class declares the
 * command with {@link CommandSpec}, and has a constructor that takes the {@link OfflineContext}.
 */
interface OfflineCommand {

  /** Returns the exit code. */
  int run(Call call) throws E2dException, InterruptedException;

  /** Returns the Tab completions for the word that follows the call's arguments. */
  default List<String> complete(Call call) {
    return List.of();
  }
}
