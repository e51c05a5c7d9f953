package sh.crit.e2d.core.internal.engine.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.core.internal.HandScheduler;

class FactPollerTest {
  private final HandScheduler scheduler = new HandScheduler();
  private int asked;
  private int news;
  private final FactPoller<Integer> watch = new FactPoller<>(scheduler, "peers", () -> news++);

  private int askedAfter(Duration time, Duration interval) {
    scheduler.pass(time);
    watch.poll(interval, () -> ++asked);
    scheduler.run();
    return asked;
  }

  /** An answer must not wait for an interval that was meant for quiet times. */
  @Test
  void shorterIntervalTakesEffectAtOnce() {
    Duration rest = Duration.ofMinutes(1);
    Duration trouble = Duration.ofSeconds(5);

    assertEquals(1, askedAfter(Duration.ZERO, rest));
    assertEquals(1, askedAfter(Duration.ofSeconds(10), rest));
    assertEquals(2, askedAfter(Duration.ZERO, trouble));
    assertEquals(2, askedAfter(Duration.ofSeconds(4), trouble));
    assertEquals(3, askedAfter(Duration.ofSeconds(1), trouble));
    assertEquals(3, watch.fact().value().orElseThrow());
  }

  /** A healthy node gets the same answers all day, and need not decide again after each. */
  @Test
  void reportsOnlyAwaitedOrChangedAnswers() {
    Duration interval = Duration.ofSeconds(1);

    List<Integer> told = new ArrayList<>();
    for (int answer : List.of(1, 1, 1, 2, 2)) {
      watch.poll(interval, () -> answer);
      scheduler.run();
      scheduler.pass(interval);
      told.add(news);
    }
    assertEquals(List.of(1, 1, 1, 2, 2), told);

    watch.refresh();
    watch.poll(interval, () -> 2);
    scheduler.run();
    assertEquals(3, news, "a decision waits for an answer to a later question");
  }
}
