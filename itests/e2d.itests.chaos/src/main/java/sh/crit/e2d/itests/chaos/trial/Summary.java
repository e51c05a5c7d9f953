package sh.crit.e2d.itests.chaos.trial;

import java.io.PrintStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import sh.crit.e2d.itests.chaos.history.History;

/** The end of the report: totals over all faults, and violations. */
final class Summary {
  private static final int SHOWN = 20;

  private Summary() {}

  static void print(
      PrintStream out, List<ReportLine> entries, History history, long lost, HealingAudit healing) {
    Map<String, List<ReportLine>> byName =
        entries.stream()
            .collect(Collectors.groupingBy(ReportLine::name, TreeMap::new, Collectors.toList()));
    out.printf("%n%-20s %6s %17s %17s%n", "fault", "times", "whole s, longest", "gap s, longest");
    byName.forEach(
        (name, some) ->
            out.printf(
                "%-20s %6d %17.1f %17.1f%n",
                name,
                some.size(),
                Trial.seconds(longest(some.stream().map(ReportLine::whole).toList())),
                Trial.seconds(longest(some.stream().map(ReportLine::gap).toList()))));
    out.printf(
        "%nfaults %d; writes acknowledged %d, without an answer %d, lost %d; only on a"
            + " lost majority's disks %d; reads checked %d; longest time without an acknowledged"
            + " write %.1f s%n",
        entries.size(),
        history.acknowledged(),
        history.withoutAnswer(),
        lost,
        history.givenUp(),
        history.readsChecked(),
        Trial.seconds(longest(entries.stream().map(ReportLine::gap).toList())));
    out.printf(
        "actions against sick members: justified %d, false %d%n",
        healing.justified(), healing.falseActions().size());
    List<String> violations = history.violations();
    out.printf("violations %d%n", violations.size());
    violations.stream().limit(SHOWN).forEach(v -> out.println("  " + v));
  }

  private static Duration longest(List<Duration> some) {
    return some.stream().max(Comparator.naturalOrder()).orElse(Duration.ZERO);
  }
}
