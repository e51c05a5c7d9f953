package sh.crit.e2d.shell.internal.command;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.service.ChangesView;
import sh.crit.e2d.api.service.KeyHistory;
import sh.crit.e2d.commands.Command;
import sh.crit.e2d.commands.Flag;
import sh.crit.e2d.shell.internal.format.ChangesText;

/** {@code history} and {@code diff}. An answer with a gap has the exit code 1. */
final class HistoryHandler {
  private static final int DEFAULT_LIMIT = 100;

  private HistoryHandler() {}

  static Handler<ChangesView> of(Command command) {
    return Handler.one(
        command,
        ChangesView.class,
        HistoryHandler::ask,
        answer -> answer.gaps().isEmpty(),
        ChangesText::of);
  }

  private static ChangesView ask(Services services, Call call, Consumer<String> progress)
      throws E2dException, CommandFailure {
    if (call.has(Flag.PREFIX) && call.value(Flag.PREFIX).isEmpty() && !call.has(Flag.ALL)) {
      throw call.wrong("an empty prefix means all keys, which needs --all");
    }
    if (call.has(Flag.TO_FILE) && !call.has(Flag.FILE)) {
      throw call.wrong("--to-file needs --file with the earlier file");
    }
    if (call.command() == Command.DIFF && !call.has(Flag.FROM_TIME) && !call.has(Flag.TO_FILE)) {
      throw call.wrong(
          call.has(Flag.FILE)
              ? "needs --to-file FILE or --from REVISION"
              : "needs --from TIME, such as --from 10m");
    }
    KeyHistory.Question question = question(call);
    if (call.has(Flag.FILE)) {
      Path file = call.path(Flag.FILE);
      Optional<Path> later =
          call.has(Flag.TO_FILE) ? Optional.of(call.path(Flag.TO_FILE)) : Optional.empty();
      return call.command() == Command.DIFF
          ? services.requireKeyFiles().diff(file, later, question, progress)
          : services.requireKeyFiles().history(file, question, progress);
    }
    KeyHistory history =
        services
            .keyHistory()
            .orElseThrow(
                () ->
                    CommandFailure.unavailable(
                        "the history is not available: e2d.keyspace has not started yet or is stopping; try again soon"));
    return call.command() == Command.DIFF
        ? history.diff(question, progress)
        : history.history(question, progress);
  }

  private static KeyHistory.Question question(Call call) {
    return new KeyHistory.Question(
        call.name(),
        call.value(Flag.PREFIX),
        call.value(Flag.NAMESPACE),
        call.value(Flag.RESOURCE),
        call.has(Flag.ALL),
        call.value(Flag.FROM_TIME),
        call.value(Flag.TO_TIME),
        call.has(Flag.VALUES),
        call.has(Flag.LIMIT) ? call.limit() : DEFAULT_LIMIT);
  }
}
