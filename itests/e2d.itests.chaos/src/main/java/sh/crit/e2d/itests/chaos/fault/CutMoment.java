package sh.crit.e2d.itests.chaos.fault;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.harness.Waits;

/**
 * A random moment of an operation, shortly after one of its files has changed on any node. A time
 * that is drawn from the whole operation would rarely hit the milliseconds between two writes.
 */
final class CutMoment {
  private static final Duration POLL = Duration.ofMillis(1);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** The delay is log-uniform, so half of the delays are below 32 ms. */
  private static final int MAX_DELAY_MILLIS = 1000;

  private final Scene scene;
  private final List<Path> watched;
  private final List<Map<String, Object>> before;
  private final Duration delay;

  /** Draws one of these files or directories, and a delay. The operation must not have begun. */
  CutMoment(Scene scene, List<ChaosNode> nodes, List<Function<ChaosNode, Path>> files) {
    this.scene = scene;
    this.watched = nodes.stream().map(files.get(scene.random().nextInt(files.size()))).toList();
    this.before = versions();
    this.delay = Duration.ofMillis((long) Math.pow(MAX_DELAY_MILLIS, scene.random().nextDouble()));
  }

  /** Waits for the moment. If the operation ends without that change, the delay starts then. */
  void await(BooleanSupplier hasEnded) {
    long start = System.nanoTime();
    String change = "a change of " + watched.get(0).getFileName();
    while (versions().equals(before) && !hasEnded.getAsBoolean()) {
      if (Waits.since(start).compareTo(TIMEOUT) > 0) {
        throw new IllegalStateException("timed out waiting for " + change);
      }
      Waits.pass(POLL);
    }
    String event = versions().equals(before) ? "the end of the command" : change;
    scene.say("the power fails " + delay.toMillis() + " ms after " + event);
    Waits.pass(delay);
  }

  private List<Map<String, Object>> versions() {
    return watched.stream().map(CutMoment::version).toList();
  }

  private static Map<String, Object> version(Path file) {
    try {
      return Files.readAttributes(file, "fileKey,lastModifiedTime");
    } catch (IOException missing) {
      return Map.of();
    }
  }
}
