package sh.crit.e2d.vitals.internal.local;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.common.machine.CpuUse;
import sh.crit.e2d.internal.cluster.Measurements.Cpu;

/**
 * Measures how long a process waits for a CPU. An instance covers one process in one set of
 * cgroups. Not thread-safe.
 */
final class CpuMeter {
  private static final long WINDOW_MILLIS = 4_000;

  /** Throttling is reported only if the process waits at least this percentage of the time. */
  private static final long NOTABLE_PERCENT = 25;

  private record Sample(long millis, CpuUse use) {}

  private final List<Sample> samples = new ArrayList<>();
  private final SteadyFigure waiting = new SteadyFigure();
  private final SteadyFigure slowdown = new SteadyFigure();

  Cpu next(long now, CpuUse use) {
    samples.add(new Sample(now, use));
    while (samples.size() > 1 && now - samples.get(1).millis() >= WINDOW_MILLIS) {
      samples.remove(0);
    }
    long millis = now - samples.get(0).millis();
    return use.since(samples.get(0).use())
        .filter(times -> millis >= WINDOW_MILLIS && times.ranNanos() > 0)
        .map(times -> figures(times, TimeUnit.MILLISECONDS.toNanos(millis)))
        .orElse(Cpu.NONE);
  }

  private Cpu figures(CpuUse.Times times, long nanos) {
    long waited = Math.min(nanos, times.waitedNanos());
    long percent = waiting.follow(100 * waited / nanos / 5 * 5, 10);
    long factor = Math.round(1 + (double) times.waitedNanos() / times.ranNanos());
    return new Cpu(
        percent,
        slowdown.follow(factor, Math.max(percent == 0 ? 2 : 1, factor / 3)),
        percent >= NOTABLE_PERCENT && times.throttledNanos() > waited / 2);
  }
}
