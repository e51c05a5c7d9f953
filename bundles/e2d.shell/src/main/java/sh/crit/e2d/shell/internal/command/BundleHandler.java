package sh.crit.e2d.shell.internal.command;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.service.RecoveryBundles;
import sh.crit.e2d.commands.Command;
import sh.crit.e2d.commands.Flag;
import sh.crit.e2d.shell.internal.format.BackupText;

/** {@code bundle}: makes a recovery bundle. */
final class BundleHandler {
  private BundleHandler() {}

  static Handler<RecoveryBundles.Made> of() {
    return Handler.one(
        Command.BUNDLE,
        RecoveryBundles.Made.class,
        BundleHandler::ask,
        made -> true,
        BackupText::bundled);
  }

  private static RecoveryBundles.Made ask(Services services, Call call, Consumer<String> progress)
      throws E2dException, CommandFailure {
    Optional<Path> file = path(call, call.name());
    Optional<Path> passphrase = path(call, call.value(Flag.PASSPHRASE_FILE));
    // Explains the usual reason for a missing service.
    services.requireSnapshots();
    RecoveryBundles.Made made =
        services
            .bundles()
            .orElseThrow(
                () ->
                    CommandFailure.unavailable(
                        "recovery bundles are not available: e2d.recoverybundle has not started yet or is stopping; try again soon"))
            .make(file, passphrase, progress);
    RestoreHandler.reportNewer(services, made.backup(), progress);
    return made;
  }

  /** Requires an absolute path, because the node's working directory is not the operator's. */
  static Optional<Path> path(Call call, String typed) throws CommandFailure {
    if (typed.isEmpty()) {
      return Optional.empty();
    }
    if (!typed.startsWith("/") || typed.indexOf(0) >= 0) {
      throw call.wrong("\"" + typed + "\" is not an absolute path");
    }
    return Optional.of(Path.of(typed).normalize());
  }
}
