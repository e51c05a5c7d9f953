package sh.crit.e2d.shell.internal.command;

import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.service.KeyUsage;
import sh.crit.e2d.api.service.UsageView;
import sh.crit.e2d.commands.Command;
import sh.crit.e2d.commands.Flag;
import sh.crit.e2d.shell.internal.format.UsageText;

/** {@code usage}: tells what fills the database. */
final class UsageHandler {
  private UsageHandler() {}

  static Handler<UsageView> of() {
    return Handler.one(
        Command.USAGE, UsageView.class, UsageHandler::ask, view -> true, UsageText::of);
  }

  private static UsageView ask(Services services, Call call, Consumer<String> progress)
      throws E2dException, CommandFailure {
    if (call.has(Flag.FILE)) {
      return services.requireKeyFiles().usage(call.path(Flag.FILE), call.name(), progress);
    }
    KeyUsage usage =
        services
            .usage()
            .orElseThrow(
                () ->
                    CommandFailure.unavailable(
                        "the keys cannot be counted: e2d.keyspace has not started yet or is stopping; try again soon"));
    return usage.count(call.name());
  }
}
