package sh.crit.e2d.launcher.internal;

import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.command.Call;

/**
 * Carries out a command in the called program, with the rights of its user. The class declares it
 * with {@link CommandSpec}, and has a constructor that takes the {@link OfflineContext}.
 */
interface OfflineCommand {

  /** Returns the exit code. */
  int run(Call call) throws E2dException, InterruptedException;

  /** The words that Tab offers after the arguments that the call has so far. */
  default List<String> complete(Call call) {
    return List.of();
  }
}
