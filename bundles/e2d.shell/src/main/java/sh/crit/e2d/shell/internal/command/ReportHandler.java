package sh.crit.e2d.shell.internal.command;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.service.Reports;
import sh.crit.e2d.commands.Command;
import sh.crit.e2d.commands.ReportFile;
import sh.crit.e2d.shell.internal.format.ReportText;

/** {@code report}: collects the archive for whoever is asked to help. */
public final class ReportHandler {
  private ReportHandler() {}

  static Handler<ReportText.Written> of() {
    return Handler.one(
        Command.REPORT,
        ReportText.Written.class,
        (services, call, progress) -> write(services, call),
        report -> report.nodes().stream().allMatch(node -> node.problems().isEmpty()),
        ReportText::of);
  }

  /** For the command line, which writes the file itself. */
  public static CommandResult<?> send(Services services, Call call, OutputStream client)
      throws CommandFailure, IOException {
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    ReportText.Written report = collect(services, call.name(), archive);
    archive.writeTo(client);
    return new CommandResult<>(of(), report);
  }

  /** For the shell, which runs inside of the node. */
  private static ReportText.Written write(Services services, Call call)
      throws CommandFailure, E2dException {
    Path place =
        BundleHandler.path(call, call.name())
            .orElseThrow(() -> call.wrong("needs an absolute path in the shell"));
    ReportFile file = ReportFile.at(place, Instant.now());
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    ReportText.Written report = collect(services, file.path().toString(), archive);
    file.write(archive.toByteArray());
    return report;
  }

  private static ReportText.Written collect(
      Services services, String file, ByteArrayOutputStream archive) throws CommandFailure {
    Reports reports =
        services
            .reports()
            .orElseThrow(
                () ->
                    CommandFailure.unavailable(
                        "reports are not available: e2d.keyspace has not started yet or is stopping; try again soon"));
    try {
      List<Reports.Share> nodes = reports.write(archive);
      return new ReportText.Written(file, archive.size(), nodes);
    } catch (IOException e) {
      throw CommandFailure.of(
          new E2dException(
              ErrorCode.FAILED, "report", file, "the report failed: " + e.getMessage(), e));
    }
  }
}
