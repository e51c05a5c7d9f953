package sh.crit.e2d.keyspace.internal.past;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.keyspace.internal.past.RevisionSamples.Sample;

class RevisionSamplesTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  @TempDir Path dir;

  @Test
  void olderSamplesAreThinnedAndAllSurviveARestart() {
    RevisionSamples samples = new RevisionSamples(dir.resolve("times"));
    for (long i = 0; i <= 5000; i++) {
      samples.add("c", i, START.plusSeconds(5 * i));
    }
    samples.save();

    List<Sample> kept = new RevisionSamples(dir.resolve("times")).of("c");
    assertEquals(samples.of("c"), kept);
    assertTrue(kept.size() < 2000);
    for (int i = 1; i < kept.size(); i++) {
      long before = kept.get(i - 1).revision();
      assertTrue(kept.get(i).revision() - before <= Math.max(1, (5000 - before) / 100));
    }
  }

  @Test
  void forgetsRevisionsThatHaveGotAnotherMeaning() {
    RevisionSamples samples = new RevisionSamples(dir.resolve("times"));
    samples.add("c", 1, START);
    samples.add("c", 9, START);
    samples.add("c", 5, START);
    samples.add("c", 5, START.plusMillis(7));
    assertEquals(
        List.of(new Sample(5, START.toEpochMilli(), START.toEpochMilli() + 7)), samples.of("c"));
    assertEquals(List.of(), samples.of("other"));
    samples.add("other", 6, START.plusSeconds(1));
    assertEquals(1, samples.of("other").size());
  }
}
