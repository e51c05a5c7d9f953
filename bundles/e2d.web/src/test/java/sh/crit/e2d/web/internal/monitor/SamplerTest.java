package sh.crit.e2d.web.internal.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.web.internal.FakeSources;
import sh.crit.e2d.web.internal.history.TimelinePoint;
import sh.crit.e2d.web.internal.history.TimelineStore;

class SamplerTest {
  @TempDir Path dir;
  private final FakeSources sources = new FakeSources();

  @Test
  void onlyNewsMakeItAskAgainSoon() {
    TimelineStore timeline = new TimelineStore(dir, Runnable::run);
    AtomicLong nanos = new AtomicLong();
    Sampler sampler =
        new Sampler(sources, Runnable::run, timeline, InstantSource.system(), nanos::get);
    assertTrue(sampler.poll(sources, "old", false, () -> {}));
    assertFalse(
        sampler.poll(sources, "new", false, () -> {}), "not even news is asked for at once");

    // The second sample is for the news that the own etcd has answered.
    nanos.addAndGet(Duration.ofSeconds(1).toNanos());
    assertTrue(sampler.poll(sources, "old", false, () -> {}));

    nanos.addAndGet(Duration.ofSeconds(10).toNanos());
    assertFalse(sampler.poll(sources, "old", false, () -> {}));
    assertTrue(sampler.poll(sources, "new", false, () -> {}));
    assertEquals(3, sources.statusAsked.get());
    assertEquals(
        List.of(1.98), timeline.points(Instant.now()).stream().map(TimelinePoint::fsync).toList());
  }

  @Test
  void warnsWhileMetricsAreMissingRepeatedly() {
    TimelineStore timeline = new TimelineStore(dir, Runnable::run);
    AtomicLong nanos = new AtomicLong();
    Sampler sampler =
        new Sampler(sources, Runnable::run, timeline, InstantSource.system(), nanos::get);
    List<Boolean> warned = new ArrayList<>();
    for (int minute = 0; minute < 5; minute++) {
      sources.servesMetrics = minute == 4;
      nanos.addAndGet(Duration.ofMinutes(1).toNanos());
      sampler.poll(sources, "", false, () -> {});
      warned.add(sampler.warnings().toString().contains("only gRPC"));
    }
    assertEquals(List.of(false, false, true, true, false), warned);
  }
}
