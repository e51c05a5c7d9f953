package sh.crit.e2d.shell.internal.command;

import sh.crit.e2d.api.service.MassDeletionView;
import sh.crit.e2d.commands.Command;
import sh.crit.e2d.shell.internal.format.DeletionsText;

/** The command {@code deletions}. A deletion may have been intended, so every answer is good. */
final class DeletionsHandler {
  private DeletionsHandler() {}

  static Handler<?> of() {
    return Handler.list(
        Command.DELETIONS,
        MassDeletionView.class,
        (services, call, progress) ->
            services.deletions().orElseThrow(DeletionsHandler::unavailable).recent(),
        deletion -> true,
        DeletionsText::of);
  }

  private static CommandFailure unavailable() {
    return CommandFailure.unavailable(
        "mass deletions are not available: e2d.keyspace has not started yet or is stopping;"
            + " try again soon");
  }
}
