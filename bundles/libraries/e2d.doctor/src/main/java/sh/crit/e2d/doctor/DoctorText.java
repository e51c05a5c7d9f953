package sh.crit.e2d.doctor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import sh.crit.e2d.api.service.DoctorView;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;

/** Formats the output of {@code e2d doctor}, for both the node and the command line. */
public final class DoctorText {
  private DoctorText() {}

  /** Formats the findings by node, followed by a summary. */
  public static String of(DoctorView view, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    for (String node : view.findings().stream().map(Finding::node).distinct().toList()) {
      page.gap().line(TextStyle.PLAIN, node);
      add(page, view.findings().stream().filter(each -> each.node().equals(node)).toList());
    }
    String sum =
        "%d passed, %d with a warning, %d failed, %d could not be checked"
            .formatted(
                view.count(Result.PASSED),
                view.count(Result.WARNING),
                view.count(Result.FAILED),
                view.count(Result.UNCHECKED));
    return page.gap().line(view.passed() ? TextStyle.PLAIN : TextStyle.BAD, sum).text();
  }

  /**
   * Adds the findings of a node. Passed findings are merged by check, and each remedy is printed
   * once.
   */
  private static void add(TextBuilder page, List<Finding> findings) {
    Map<String, String> passed = new LinkedHashMap<>();
    Map<String, List<Finding>> byRemedy = new LinkedHashMap<>();
    for (Finding each : findings.stream().sorted(Comparator.comparing(Finding::result)).toList()) {
      if (each.result() == Result.PASSED) {
        passed.merge(each.check(), each.detail(), (one, other) -> one + "; " + other);
      } else {
        byRemedy.computeIfAbsent(each.remedy(), remedy -> new ArrayList<>()).add(each);
      }
    }
    passed.forEach((check, detail) -> add(page, Result.PASSED, check, detail));
    byRemedy.forEach((remedy, all) -> {
      all.forEach(each -> add(page, each.result(), each.check(), each.detail()));
      page.field("    remedy", remedy);
    });
  }

  private static void add(TextBuilder page, Result result, String check, String detail) {
    TextStyle tone =
        switch (result) {
          case PASSED -> TextStyle.PLAIN;
          case WARNING, UNCHECKED -> TextStyle.WARN;
          case FAILED -> TextStyle.BAD;
        };
    page.field("  " + result.name().toLowerCase(Locale.ROOT), tone, check + ": " + detail);
  }
}
