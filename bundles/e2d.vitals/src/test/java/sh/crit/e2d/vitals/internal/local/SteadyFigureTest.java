package sh.crit.e2d.vitals.internal.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.cluster.Measurements;

class SteadyFigureTest {
  @Test
  void ignoresNoiseButFollowsWhatIsLargeOrLasts() {
    SteadyFigure figure = new SteadyFigure();
    figure.follow(50, 5);
    for (int i = 0; i < 100; i++) {
      assertEquals(50, figure.follow(47L + i % 7, 5));
    }
    assertEquals(56, figure.follow(56, 5));
    for (int i = 0; i < 30; i++) {
      figure.follow(54, 5);
    }
    assertEquals(54, figure.follow(54, 5));
    assertEquals(Measurements.UNKNOWN, figure.follow(Measurements.UNKNOWN, 100));
  }
}
