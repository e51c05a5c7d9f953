package sh.crit.e2d.web.internal;

import static java.util.stream.Collectors.toCollection;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.node.CompanionView;
import sh.crit.e2d.internal.standby.StandbyView;

/** The manual lists all metrics, and the alert rules use existing labels. */
class MetricsPageTest {
  private static final Path DOCS = Path.of("../../docs");
  private static final Pattern SAMPLE = Pattern.compile("(?m)^(e2d_\\w+)(?:\\{(.*?)})? ");
  private static final Pattern TOLD = Pattern.compile("`(e2d_\\w+)(?:\\{([\\w,]*)})?`");
  private static final Pattern ASKED =
      Pattern.compile("(e2d_\\w+)\\{job=\"e2d\"(?:, (\\w+=\"\\w+\"))?}");

  private String metrics;

  @BeforeEach
  void ask() throws IOException {
    FakeSources sources = new FakeSources();
    sources.fallUnhealthy();
    sources.restore();
    sources.companion = Optional.of(new CompanionView(true, "n1"));
    sources.deletions = List.of(FakeSources.deletion(7, 120, Instant.EPOCH, true));
    sources.remember("2026-01-03T00:00:00Z");
    sources.standby =
        Optional.of(
            new StandbyView(StandbyView.Role.STANDBY, "s3://east", 7, 2, 1.5, "", "", false));
    sources.addFailingStore();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new Metrics(sources, "1.2.3").write(out);
    metrics = out.toString(StandardCharsets.UTF_8);
  }

  /** A metric with the names of its labels. */
  private static String shape(MatchResult found) {
    String labels = found.group(2) == null ? "" : found.group(2);
    return found.group(1)
        + Arrays.stream(labels.split(",")).map(l -> l.replaceAll("=.*", "")).sorted().toList();
  }

  private static Set<String> shapes(Stream<MatchResult> found) {
    return found.map(MetricsPageTest::shape).collect(toCollection(TreeSet::new));
  }

  @Test
  void thePageListsEveryMetricWithItsLabels() throws IOException {
    String page = Files.readString(DOCS.resolve("reference/metrics.md"));
    String table = page.substring(page.indexOf("\n| metric |"), page.indexOf("\n## Alerts"));
    assertEquals(shapes(SAMPLE.matcher(metrics).results()), shapes(TOLD.matcher(table).results()));
  }

  @Test
  void eachStoreHasItsMetricsAndTheOthersConcernTheFirst() {
    Stream.of(
            "e2d_backup_rpo_seconds 7.0",
            "e2d_backup_failing 0.0",
            "e2d_store_backup_rpo_seconds{store=\"file:///b\"} 7.0",
            "e2d_store_backup_rpo_seconds{store=\"far://c\"} 70.0",
            "e2d_store_backup_failing{store=\"far://c\"} 1.0")
        .forEach(line -> assertTrue(metrics.contains("\n" + line + "\n"), metrics));
    assertFalse(metrics.contains("token=secret"), metrics);
  }

  @Test
  void aStandbyTellsHowFarItIsBehind() {
    assertTrue(metrics.contains("\ne2d_standby_lag_revisions 2.0\n"), metrics);
    assertTrue(metrics.contains("\ne2d_standby_lag_seconds 1.5\n"), metrics);
  }

  @Test
  void theAlertsUseExistingMetrics() throws IOException {
    String rules = Files.readString(DOCS.resolve("alerts.yml"));
    assertTrue(ASKED.matcher(rules).results().count() > 10, rules);
    String missing =
        ASKED
            .matcher(rules)
            .results()
            .filter(rule -> !metrics.contains("\n" + rule.group(1)))
            .map(MatchResult::group)
            .collect(Collectors.joining(" "));
    assertEquals("", missing);
    ASKED
        .matcher(rules)
        .results()
        .filter(rule -> rule.group(2) != null)
        .forEach(rule ->
            assertTrue(metrics.contains(rule.group(1) + "{" + rule.group(2)), rule.group()));
  }

  @Test
  void measurementsAreInBaseUnitsAndUnknownOnesAreAbsent() {
    assertTrue(metrics.contains("\ne2d_ailment{cause=\"SLOW_DISK\",member=\"n1\"} 1.0\n"), metrics);
    assertTrue(metrics.contains("\ne2d_disk_sync_seconds 0.85\n"), metrics);
    assertTrue(metrics.contains("\ne2d_memory_used_ratio 0.4\n"), metrics);
    MetricsText unknown = new MetricsText();
    new HealthProblemMetrics(unknown).add(List.of(), Measurements.NONE, List.of());
    assertEquals(0, unknown.all().size());
  }
}
