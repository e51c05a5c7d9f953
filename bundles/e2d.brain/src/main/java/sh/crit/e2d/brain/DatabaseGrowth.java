package sh.crit.e2d.brain;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Samples of how many bytes a database has used in the last hours. They serve to estimate when the
 * database will reach its quota.
 *
 * @param samples the samples, oldest first
 */
public record DatabaseGrowth(List<Sample> samples) {
  /** No samples yet. */
  public static final DatabaseGrowth UNKNOWN = new DatabaseGrowth(List.of());

  private static final long BETWEEN = Duration.ofMinutes(10).toNanos();
  private static final long WINDOW = Duration.ofHours(12).toNanos();

  /**
   * The minimum observation time for a forecast. A shorter period shows no trend, because each
   * compaction frees space.
   */
  private static final long MIN = Duration.ofHours(2).toNanos();

  /** A forecast reaches at most this many times as far ahead as the growth has been observed. */
  private static final long TRUST = 24;

  /**
   * No forecast is made while less than 1/PART of the quota is used, because many clusters are
   * filled with data right after they start.
   */
  private static final long PART = 10;

  /**
   * One measurement of the database.
   *
   * @param nanos the time of the measurement, on the monotonic clock
   * @param inUse the bytes in use
   */
  public record Sample(long nanos, long inUse) {}

  public DatabaseGrowth {
    samples = List.copyOf(samples);
  }

  /** Returns a copy with this sample added, unless the previous sample is too recent. */
  public DatabaseGrowth with(long nanos, long inUse) {
    if (!samples.isEmpty() && nanos - last().nanos() < BETWEEN) {
      return this;
    }
    List<Sample> next = new ArrayList<>(samples);
    next.removeIf(sample -> nanos - sample.nanos() > WINDOW);
    next.add(new Sample(nanos, inUse));
    return new DatabaseGrowth(next);
  }

  private Sample last() {
    return samples.get(samples.size() - 1);
  }

  /**
   * The time from the last sample until the quota is reached; empty if that cannot be predicted.
   */
  public Optional<Duration> untilFull(long quota) {
    if (quota <= 0 || samples.isEmpty() || last().inUse() < quota / PART) {
      return Optional.empty();
    }
    long observed = last().nanos() - samples.get(0).nanos();
    double pace = pace();
    if (observed < MIN || pace <= 0) {
      return Optional.empty();
    }
    double left = Math.max(0, quota - last().inUse()) / pace;
    return left <= (double) TRUST * observed
        ? Optional.of(Duration.ofNanos((long) left))
        : Optional.empty();
  }

  /** Returns the growth rate in bytes per nanosecond, computed by linear regression. */
  private double pace() {
    long begin = samples.get(0).nanos();
    double meanTime = samples.stream().mapToDouble(s -> s.nanos() - begin).average().orElse(0);
    double meanUse = samples.stream().mapToDouble(Sample::inUse).average().orElse(0);
    double above = 0;
    double below = 0;
    for (Sample sample : samples) {
      double time = sample.nanos() - begin - meanTime;
      above += time * (sample.inUse() - meanUse);
      below += time * time;
    }
    return above / below;
  }
}
