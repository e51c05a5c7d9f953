package sh.crit.e2d.commands;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import sh.crit.e2d.api.service.DoctorView;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.api.service.DoctorView.Result;

/**
 * A line of the text of {@code e2d doctor}, which the node and the command line both print.
 *
 * @param label empty for a heading, which follows an empty line
 * @param result chooses the colour
 */
public record DoctorLine(String label, Result result, String text) {
  /** The findings by node, and then their sum. */
  public static List<DoctorLine> of(DoctorView view) {
    List<DoctorLine> lines = new ArrayList<>();
    for (String node : view.findings().stream().map(Finding::node).distinct().toList()) {
      lines.add(new DoctorLine("", Result.PASSED, node));
      lines.addAll(
          ofNode(view.findings().stream().filter(each -> each.node().equals(node)).toList()));
    }
    lines.add(
        new DoctorLine(
            "",
            view.passed() ? Result.PASSED : Result.FAILED,
            "%d passed, %d with a warning, %d failed, %d could not be checked"
                .formatted(
                    view.count(Result.PASSED),
                    view.count(Result.WARNING),
                    view.count(Result.FAILED),
                    view.count(Result.UNCHECKED))));
    return lines;
  }

  /** What has passed takes one line for each check. Findings with the same remedy share it. */
  private static List<DoctorLine> ofNode(List<Finding> findings) {
    Map<String, String> passed = new LinkedHashMap<>();
    Map<String, List<Finding>> byRemedy = new LinkedHashMap<>();
    for (Finding each : findings.stream().sorted(Comparator.comparing(Finding::result)).toList()) {
      if (each.result() == Result.PASSED) {
        passed.merge(each.check(), each.detail(), (one, other) -> one + "; " + other);
      } else {
        byRemedy.computeIfAbsent(each.remedy(), remedy -> new ArrayList<>()).add(each);
      }
    }
    List<DoctorLine> lines = new ArrayList<>();
    passed.forEach((check, detail) -> lines.add(line(Result.PASSED, check, detail)));
    byRemedy.forEach(
        (remedy, all) -> {
          all.forEach(each -> lines.add(line(each.result(), each.check(), each.detail())));
          lines.add(new DoctorLine("    remedy", Result.PASSED, remedy));
        });
    return lines;
  }

  private static DoctorLine line(Result result, String check, String detail) {
    return new DoctorLine(
        "  " + result.name().toLowerCase(Locale.ROOT), result, check + ": " + detail);
  }
}
