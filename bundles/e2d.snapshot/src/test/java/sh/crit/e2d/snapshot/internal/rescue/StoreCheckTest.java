package sh.crit.e2d.snapshot.internal.rescue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.OldVersions.Erasure;
import sh.crit.e2d.spi.storage.OldVersions.Retention;
import sh.crit.e2d.spi.storage.StoreDiagnostics.Billing;
import sh.crit.e2d.spi.storage.StoredObject;

class StoreCheckTest {
  private final FakeVersions versions = new FakeVersions();
  private Bench bench;

  @BeforeEach
  void createBucket(@TempDir Path dir) {
    bench = new Bench(dir);
    bench.bucket = true;
    bench.faults.versions = Map.of(Bench.NEWEST, versions);
  }

  private void assertFinds(String check, Result result, String words) {
    List<Finding> all = bench.node().service().check("n1");
    assertEquals(
        List.of(result),
        all.stream()
            .filter(f -> f.check().equals(check) && f.detail().contains(words))
            .map(Finding::result)
            .toList(),
        all::toString);
  }

  @ParameterizedTest
  @CsvSource({
    "REFUSED, 30, true, PASSED, kept for 30 days",
    "REFUSED, 30, false, WARNING, delete markers are kept forever",
    "REFUSED, 0, true, WARNING, by count",
    "REFUSED, , true, WARNING, kept forever",
    "ERASED, 30, true, WARNING, this node can delete them",
    "UNVERSIONED, , false, WARNING, off or suspended"
  })
  void tellsWhetherVersionsAreKept(
      Erasure erasure, Integer days, boolean markers, Result result, String words) {
    versions.erasure = erasure;
    versions.retention =
        Optional.of(new Retention(Optional.ofNullable(days).map(Duration::ofDays), markers));
    assertFinds("versions", result, words);
  }

  @Test
  void leavesNothingBehindAndFailsWhereNothingCanBeWritten() throws Exception {
    assertFinds("store", Result.PASSED, "written");
    assertEquals(Map.of(), bench.files());
    bench.faults.readOnly = true;
    assertFinds("store", Result.FAILED, "denied");
  }

  @Test
  void triesConditionsThatMustFailAndOneThatMustHold() {
    assertFinds("conditions", Result.PASSED, "enforces");
    bench.faults.conditions = sent -> sent.absent() ? sent : Condition.NONE;
    assertFinds("conditions", Result.WARNING, "does not enforce");
    bench.faults.conditions = sent -> Condition.ABSENT;
    assertFinds("conditions", Result.FAILED, "must succeed");
  }

  @Test
  void tellsATruncatedListingFromOneThatLags() {
    bench.faults.diagnostics = Optional.of((prefix, size) -> List.of(prefix + 0, prefix + 1));
    assertFinds("paging", Result.FAILED, "truncates");
    bench.faults.listsNothing = true;
    assertFinds("paging", Result.UNCHECKED, "yet");
  }

  @ParameterizedTest
  @CsvSource({
    "false, 5, 1024, 288.0 GiB a day",
    "false, 5, 20, []",
    "false, 720, 8192, []",
    "false, 0, 1024, []",
    "true, 5, 1024, []"
  })
  void suggestsAutoWhereItSavesMuch(boolean auto, int minutes, long mebibytes, String words) {
    List<StoredObject> backups = List.of(new StoredObject("b", mebibytes << 20, Instant.EPOCH, ""));
    CheckFindings findings = new CheckFindings("n1");
    BackupCost.of(auto, Duration.ofMinutes(minutes), backups, Instant.EPOCH).checkUploads(findings);
    assertTrue(findings.all().toString().contains(words), findings.all()::toString);
  }

  @Test
  void warnsOfTheDefaultIntervalBeforeTheFirstBackup() {
    assertFinds("cost", Result.WARNING, "30 days of old versions");
  }

  @ParameterizedTest
  @CsvSource({
    "false, 5, 1, 30, 16.9 TiB",
    "false, 5, 1, 7, 3.9 TiB",
    "false, 0, 1, 30, []",
    "true, 5, 1, 30, []",
    "true, 5, 24, 30, 1.4 TiB"
  })
  void estimatesTheCostOfOneGibibyte(boolean auto, int minutes, int today, int days, String words) {
    List<StoredObject> backups =
        IntStream.range(0, today)
            .mapToObj(i -> new StoredObject("b" + i, 1L << 30, Instant.EPOCH, ""))
            .toList();
    CheckFindings findings = new CheckFindings("n1");
    BackupCost.of(auto, Duration.ofMinutes(minutes), backups, Instant.EPOCH)
        .check(new Billing(Duration.ofDays(days), "old versions"), findings);
    assertTrue(findings.all().toString().contains(words), findings.all()::toString);
  }
}
