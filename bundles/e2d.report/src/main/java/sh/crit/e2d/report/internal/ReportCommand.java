package sh.crit.e2d.report.internal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.commands.ReportFile;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.CommandSpec.Wait;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;

/** Collects a diagnostic archive for support. */
@Component
@CommandSpec(
    name = "report",
    summary = "collects diagnostics from all nodes in a zip file, without secrets, keys or values",
    section = Section.STATE,
    arguments = "[FILE]",
    timeout = Wait.UNLIMITED)
public final class ReportCommand implements Command {
  /** The archive, and each node's contribution to it. */
  public record Written(String file, long bytes, List<Reports.Share> nodes) {}

  private final Reports reports;

  @Activate
  public ReportCommand(@Reference Reports reports) {
    this.reports = reports;
  }

  @Override
  public CommandResult<?> run(Call call) throws E2dException {
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    try {
      if (call.download().isPresent()) {
        List<Reports.Share> nodes = reports.write(archive);
        archive.writeTo(call.download().get());
        return result(new Written(call.argument(), archive.size(), nodes));
      }
      Path place =
          call.path(call.argument())
              .orElseThrow(() -> call.wrong("needs an absolute path in the shell"));
      ReportFile file = ReportFile.at(place, Instant.now());
      List<Reports.Share> nodes = reports.write(archive);
      file.write(archive.toByteArray());
      return result(new Written(file.path().toString(), archive.size(), nodes));
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.FAILED, "report", call.argument(), "the report failed: " + e.getMessage(), e);
    }
  }

  private static CommandResult<Written> result(Written report) {
    return new CommandResult<>(
        report,
        ReportCommand::text,
        any -> any.nodes().stream().allMatch(node -> node.problems().isEmpty()));
  }

  public static String text(Written report, TextLayout screen) {
    List<String> answered =
        report.nodes().stream()
            .filter(each -> !each.folder().isEmpty())
            .map(Reports.Share::node)
            .toList();
    List<String> missing =
        report.nodes().stream()
            .flatMap(each -> each.problems().stream().map(problem -> each.node() + ": " + problem))
            .toList();
    return new TextBuilder(screen)
        .field("report", report.file())
        .field("size", HumanText.size(report.bytes()))
        .field("nodes", answered.isEmpty() ? "none" : String.join(", ", answered))
        .list("missing", TextStyle.WARN, missing)
        .gap()
        .line(
            TextStyle.PLAIN,
            "Secrets, keys and values are left out. Names and addresses of machines are not.")
        .text();
  }
}
