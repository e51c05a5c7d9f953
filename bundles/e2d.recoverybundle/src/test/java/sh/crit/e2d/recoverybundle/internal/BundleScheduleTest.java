package sh.crit.e2d.recoverybundle.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BundleScheduleTest {
  private TestSources node;
  private BundleSchedule schedule;

  @BeforeEach
  void create(@TempDir Path dir) throws IOException {
    node = new TestSources(dir);
    schedule = fresh();
  }

  private BundleSchedule fresh() {
    return new BundleSchedule(node.settings(), node, node.maker(), () -> node.now);
  }

  private void tickAfter(Duration time) {
    node.now = node.now.plus(time);
    schedule.tick();
  }

  private List<String> stored() throws IOException {
    Path second = node.dir.resolve("second");
    return (Files.exists(second) ? TestSources.names(second) : List.<String>of())
        .stream()
            .filter(name -> !name.startsWith("."))
            .map(name -> name.replaceAll("e2d-recovery-|.tar.gpg", ""))
            .toList();
  }

  @Test
  void leaderMakesOneInEachIntervalAndKeepsTheLastOfItsCluster() throws Exception {
    node.leads = false;
    schedule.tick();
    assertEquals(List.of(), stored());

    node.leads = true;
    schedule.tick();
    schedule = fresh();
    tickAfter(Duration.ofHours(23));
    assertEquals(
        List.of("20260102T040000Z-c1"), stored(), "another leader goes on where the last one was");

    node.clusterId = "c2";
    for (int day = 0; day < 3; day++) {
      tickAfter(Duration.ofHours(24));
    }
    assertEquals(
        List.of("20260102T040000Z-c1", "20260105T030000Z-c2", "20260106T030000Z-c2"), stored());
    assertEquals(List.of(), schedule.warnings());
  }

  @Test
  void failureIsAWarningUntilARetrySucceeds() throws Exception {
    Files.delete(node.passphrase);
    schedule.tick();
    assertTrue(
        schedule.warnings().get(0).contains("passphrase cannot be read"),
        schedule.warnings().toString());

    Files.writeString(node.passphrase, TestSources.PASSPHRASE);
    tickAfter(Duration.ofSeconds(15));
    assertEquals(1, schedule.warnings().size());
    tickAfter(Duration.ofMinutes(1));
    assertEquals(List.of(), schedule.warnings());
    assertEquals(1, stored().size());
  }

  @Test
  void slowBundleIsNotOverdue() {
    List<List<String>> meanwhile = new ArrayList<>();
    node.copying =
        progress -> {
          node.now = node.now.plus(Duration.ofMinutes(50));
          progress.accept("256 MiB copied");
        };
    node.duringCopy =
        () -> {
          node.now = node.now.plus(Duration.ofMinutes(50));
          meanwhile.add(schedule.warnings());
        };

    schedule.tick();

    assertEquals(List.of(List.of()), meanwhile);
  }

  @Test
  void bundleThatHangsIsOverdue() {
    List<String> meanwhile = new ArrayList<>();
    node.duringCopy =
        () -> {
          node.now = node.now.plus(Duration.ofHours(2));
          meanwhile.addAll(schedule.warnings());
          throw new IllegalStateException("a plugin's mistake");
        };

    schedule.tick();

    assertTrue(meanwhile.get(0).contains("overdue"), meanwhile.toString());
    assertTrue(schedule.warnings().get(0).contains("a plugin's mistake"));
  }
}
