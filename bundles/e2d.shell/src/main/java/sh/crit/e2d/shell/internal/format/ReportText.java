package sh.crit.e2d.shell.internal.format;

import java.util.List;
import sh.crit.e2d.api.service.Reports;
import sh.crit.e2d.common.text.HumanText;

/** Formats the answer of {@code report}. */
public final class ReportText {
  /** The archive, and what each node has given to it. */
  public record Written(String file, long bytes, List<Reports.Share> nodes) {}

  private ReportText() {}

  public static String of(Written report, TextLayout screen) {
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
