package sh.crit.e2d.core.internal.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.RestoreMeter;
import sh.crit.e2d.internal.snapshot.RestoreView;
import sh.crit.e2d.internal.snapshot.RestoreView.Phase;

/** What the status says while a restore runs, by a clock that the test moves. */
class RunningRestoresTest {
  private static final Map<Phase, Duration> TEN_SECONDS_EACH =
      Stream.of(Phase.values())
          .collect(Collectors.toMap(phase -> phase, phase -> Duration.ofSeconds(10)));

  private final AtomicLong seconds = new AtomicLong();
  private final RunningRestores restores =
      new RunningRestores(() -> TimeUnit.SECONDS.toNanos(seconds.get()));

  private String work(RestoreMeter progress, Phase phase, long time, long percent) {
    progress.expect(TEN_SECONDS_EACH);
    progress.begin(phase, phase == Phase.CREATING ? 0 : 100);
    seconds.addAndGet(time);
    progress.reached(percent);
    return restores.view().map(RestoreView::summary).orElse("");
  }

  @Test
  void aRestoreGoesOnWhereItsSearchHasEnded() throws E2dException {
    assertEquals(
        "25 % done after 10 s, about 30 s left: checking the changes (100 %)",
        restores.search(progress -> work(progress, Phase.CHECKING, 10, 100)));
    assertEquals(
        "37 % done after 15 s, about 25 s left: downloading the backup (50 %)",
        restores.follow("b", Phase.CREATING, progress -> work(progress, Phase.DOWNLOADING, 5, 50)));
    assertEquals(Optional.empty(), restores.view());
  }

  @Test
  void theRealPaceOutweighsTheForecast() throws E2dException {
    assertEquals(
        "10 % verified after 60 s, about 8 min left: applying the changes (10 %)",
        restores.follow("b", Phase.APPLYING, progress -> work(progress, Phase.APPLYING, 60, 10)));
  }

  @Test
  void aSlowPhaseLeavesTheLaterOnesTheirShare() throws E2dException {
    assertEquals(
        "25 % done after 10 min, about 30 s left: checking the changes (100 %)",
        restores.search(progress -> work(progress, Phase.CHECKING, 600, 100)));
  }

  @Test
  void aForecastThatHasPassedIsNotRepeated() throws E2dException {
    String late =
        restores.follow("b", Phase.CREATING, progress -> work(progress, Phase.CREATING, 11, 0));
    assertTrue(late.endsWith("time left unknown: creating the data directory"), late);
  }

  @Test
  void aFailedRestoreIsNoLongerShown() {
    RunningRestores.Work<String> failing =
        progress -> {
          throw new E2dException(
              ErrorCode.FAILED, "test", "", work(progress, Phase.APPLYING, 1, 1));
        };
    assertThrows(E2dException.class, () -> restores.follow("b", Phase.CREATING, failing));
    assertEquals(Optional.empty(), restores.view());
  }

  @Test
  void linesComeEveryFiveSecondsAndPausesAreNoWork() {
    List<String> lines = new ArrayList<>();
    RestoreMeter progress =
        new RestoreMeter("b", "", lines::add, () -> TimeUnit.SECONDS.toNanos(seconds.get()));
    progress.begin(Phase.DOWNLOADING, 12);
    while (seconds.get() < 12) {
      progress.reached(seconds.incrementAndGet());
    }
    progress.paused(Duration.ofSeconds(4));
    assertEquals(3, lines.size(), lines.toString());
    assertEquals(Duration.ofSeconds(8), progress.worked(Phase.DOWNLOADING));
  }

  @Test
  void aDownloadThatAPeerHasStartedBecomesPartOfTheOwnRestore() throws E2dException {
    RunningRestores.Work<String> own = progress -> work(progress, Phase.APPLYING, 5, 50);
    assertEquals(
        "25 % done after 5 s, about 15 s left: applying the changes (50 %)",
        restores.follow("b", Phase.APPLYING, any -> restores.follow("b", Phase.CREATING, own)));
    assertEquals(Optional.empty(), restores.view());
  }
}
