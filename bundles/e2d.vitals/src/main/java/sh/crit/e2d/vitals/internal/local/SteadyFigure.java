package sh.crit.e2d.vitals.internal.local;

import sh.crit.e2d.internal.cluster.Measurements;

/** A value that follows a large change at once, and a small one only if it lasts. One thread. */
final class SteadyFigure {
  private static final int LASTING_READINGS = 30;

  private long shown = Measurements.UNKNOWN;
  private int side;
  private int readings;

  /** Takes a reading, and returns the value to show. */
  long follow(long reading, long tolerance) {
    int now = Long.signum(reading - shown);
    readings = now != 0 && now == side ? readings + 1 : 1;
    side = now;
    if (reading < 0
        || shown < 0
        || Math.abs(reading - shown) > tolerance
        || readings >= LASTING_READINGS) {
      shown = reading;
      readings = 0;
    }
    return shown;
  }
}
