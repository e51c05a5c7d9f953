package sh.crit.e2d.vitals.internal.local;

import java.util.Optional;
import sh.crit.e2d.common.machine.ControlGroups.MemoryLimit;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Measurements.Ram;

/**
 * Smooths the memory measurements, and follows them more closely when memory is tight. Not
 * thread-safe.
 */
final class RamMeter {
  private static final long TIGHT_PERCENT = 80;

  private final SteadyFigure used = new SteadyFigure();
  private final SteadyFigure database = new SteadyFigure();

  Ram next(Optional<MemoryLimit> limit, long databaseBytes) {
    long percent =
        limit
            .map(of -> Math.min(100, 100 * of.usedBytes() / of.limitBytes()))
            .orElse((long) Measurements.UNKNOWN);
    return new Ram(
        limit.map(MemoryLimit::limitBytes).orElse((long) Measurements.UNKNOWN),
        used.follow(percent, percent < TIGHT_PERCENT ? 5 : 1),
        database.follow(databaseBytes, Math.max(1 << 20, databaseBytes / 20)));
  }
}
