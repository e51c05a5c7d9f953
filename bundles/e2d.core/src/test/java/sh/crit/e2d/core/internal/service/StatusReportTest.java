package sh.crit.e2d.core.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.FoundingRecord;
import sh.crit.e2d.internal.cluster.RestoreTerms;
import sh.crit.e2d.internal.cluster.RestoreTerms.Replay;
import sh.crit.e2d.internal.standby.Standbys;

class StatusReportTest {
  private static final Instant RESTORED = Instant.parse("2026-12-01T00:00:00Z");
  private static final RestoreTerms EARLIER = RestoreTerms.earlier(Replay.FIRST_TTL);

  private static Optional<String> warning(String backup, RestoreTerms terms, int hoursLater) {
    Ballot ballot = new Ballot(1, "t-1", List.of(), backup, 0, RESTORED.toEpochMilli(), terms);
    return StatusReport.restoredByEarlierRules(
        new FoundingRecord(List.of(ballot), true), RESTORED.plus(Duration.ofHours(hoursLater)));
  }

  @Test
  void aRestoreBesideAnEarlierVersionIsAWarningForADay() {
    assertTrue(warning("b1@7", EARLIER, 23).orElseThrow().startsWith("at " + RESTORED));
    assertEquals(Optional.empty(), warning("b1@7", EARLIER, 24));
  }

  @Test
  void otherRestoresAreNone() {
    assertEquals(
        Optional.empty(), warning("b1@7", new RestoreTerms(Replay.LATEST_TTL, 9, 0, "", 0, ""), 0));
    assertEquals(Optional.empty(), warning("b1@7", RestoreTerms.NONE, 0));
    assertEquals(Optional.empty(), warning(Standbys.FOLLOWED + "b1", EARLIER, 0));
  }
}
