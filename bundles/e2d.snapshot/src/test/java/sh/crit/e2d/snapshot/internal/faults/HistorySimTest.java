package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.FileTree;

/**
 * Plays {@link HistorySchedule}s. The system properties below {@code e2d.history} are {@code
 * schedules}, the first {@code seed}, the {@code steps} to draw from, and a directory for the
 * {@code traces}, which a change of the structure must leave as they are.
 */
@Tag("long")
@ExtendWith(Quiet.class)
class HistorySimTest {
  @TempDir(factory = MemoryDir.class)
  Path dir;

  @Test
  void whatWasCalledStoredComesBackToItsCluster() throws Exception {
    long first = Long.getLong("e2d.history.seed", 1);
    String traces = System.getProperty("e2d.history.traces");
    List<HistorySchedule.Step> steps =
        Stream.of(HistorySchedule.Step.values())
            .filter(
                step -> System.getProperty("e2d.history.steps", step.name()).contains(step.name()))
            .toList();
    List<String> violations = new ArrayList<>();
    for (long seed = first;
        seed < first + Integer.getInteger("e2d.history.schedules", 150);
        seed++) {
      Path own = Files.createDirectory(dir.resolve("seed" + seed));
      HistorySchedule schedule = new HistorySchedule(seed, own);
      try {
        schedule.play(steps);
      } catch (AssertionError | E2dException e) {
        violations.add("seed " + seed + ": " + e.getMessage());
      }
      if (traces != null) {
        Files.write(
            Files.createDirectories(Path.of(traces)).resolve(seed + ".txt"), schedule.trace());
      }
      FileTree.delete(own);
    }
    assertTrue(
        violations.isEmpty(),
        () -> violations.size() + " violations\n" + String.join("\n", violations));
  }
}
