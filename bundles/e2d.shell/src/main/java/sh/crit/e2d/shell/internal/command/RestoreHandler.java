package sh.crit.e2d.shell.internal.command;

import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.service.BackupView;
import sh.crit.e2d.api.service.Order;
import sh.crit.e2d.api.service.OrderView;
import sh.crit.e2d.commands.Command;
import sh.crit.e2d.commands.Flag;
import sh.crit.e2d.shell.internal.format.BackupText;
import sh.crit.e2d.shell.internal.format.OrderText;
import sh.crit.e2d.shell.internal.format.ShellQuoting;

/**
 * {@code restore}: restores the running cluster from a backup or, with {@link Flag#TO}, unpacks a
 * backup into a new data directory without affecting running processes.
 */
final class RestoreHandler {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreHandler.class);

  private RestoreHandler() {}

  static Handler<Record> of() {
    return new Handler<>(
        Command.RESTORE,
        value ->
            value instanceof BackupText.Unpacked unpacked
                ? Optional.of(unpacked)
                : OrderHandler.find(Command.RESTORE, value).map(order -> order),
        RestoreHandler::ask,
        answer -> true,
        (answer, screen) ->
            answer instanceof OrderView order
                ? OrderText.of(order, screen)
                : BackupText.unpacked((BackupText.Unpacked) answer, screen));
  }

  private static Record ask(Services services, Call call, Consumer<String> progress)
      throws E2dException, CommandFailure {
    Instant at = call.has(Flag.AT) ? time(call) : null;
    if (call.has(Flag.TO)) {
      Path to = directory(call);
      BackupView backup = services.requireSnapshots().unpack(call.name(), at, to, progress);
      reportNewer(services, backup.id(), progress);
      return new BackupText.Unpacked(to.toString(), backup);
    }
    services.requireOwnCluster("e2d snapshot export writes a file that its owner can restore");
    // Restoring the whole cluster has no default, because the newest backup may not be the right
    // one.
    if (at == null && call.name().isEmpty()) {
      throw call.wrong(
          "needs the ID of a backup (see e2d snapshot list) or --at TIME to restore the"
              + " running cluster; with --to DIR it unpacks one into a new data directory");
    }
    // Converts a time to an ID at once, so that the operator confirms exactly what was shown.
    String id = services.requireSnapshots().find(call.name(), at).id();
    String typed =
        Command.RESTORE.fullName()
            + " "
            + ShellQuoting.word(id)
            + (call.has(Flag.WITHOUT_BACKUP) ? " " + Flag.WITHOUT_BACKUP.longName() : "");
    return OrderHandler.order(Order.Kind.RESTORE, id, typed, services, call, progress);
  }

  /** Each node may keep its backups on its own disk. */
  static void reportNewer(Services services, String backup, Consumer<String> progress) {
    try {
      services.requireAppliance().newerBackups(backup).forEach(progress);
    } catch (E2dException | CommandFailure e) {
      LOG.debug("the other nodes were not asked for newer backups", e);
    }
  }

  private static Instant time(Call call) throws CommandFailure {
    if (call.name().contains("@")) {
      throw call.wrong("takes ID@REVISION or --at TIME, not both");
    }
    String typed = call.value(Flag.AT);
    try {
      return OffsetDateTime.parse(typed).toInstant();
    } catch (DateTimeParseException e) {
      throw call.wrong(
          "--at must be a time with its zone, for example 2026-01-02T03:04:05Z, not \""
              + typed
              + "\"");
    }
  }

  private static Path directory(Call call) throws CommandFailure {
    for (Flag flag : List.of(Flag.CONFIRM, Flag.WITHOUT_BACKUP)) {
      if (call.has(flag)) {
        throw call.wrong(flag.longName() + " applies only to the running cluster, not to --to");
      }
    }
    return call.path(Flag.TO);
  }
}
