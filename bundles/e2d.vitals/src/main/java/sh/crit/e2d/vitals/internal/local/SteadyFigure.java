package sh.crit.e2d.vitals.internal.local;

import sh.crit.e2d.internal.cluster.Measurements;

/**
 * Smooths a measured value: a large change is shown at once, and a small change only if it lasts.
 * Not thread-safe.
 */
final class SteadyFigure {
  private static final int LASTING_READINGS = 30;

  private long shown = Measurements.UNKNOWN;
  private int side;
  private int readings;

  /** Takes a new measurement, and returns the smoothed value. */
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
