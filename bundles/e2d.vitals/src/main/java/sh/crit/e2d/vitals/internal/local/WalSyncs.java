package sh.crit.e2d.vitals.internal.local;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Measurements.Timers;

/**
 * Measures the syncs of etcd's WAL, which may be slow even if e2d's own syncs are fast. Each scrape
 * of etcd's fsync histogram gives the mean sync time since the previous scrape.
 *
 * <p>etcd's metrics page is long, so it is scraped only occasionally while etcd writes, whenever
 * etcd is seen waiting for its disk, and while its syncs are slow. One thread measures, and any
 * thread may read the results.
 */
final class WalSyncs {
  private static final String SUM = "etcd_disk_wal_fsync_duration_seconds_sum ";
  private static final String COUNT = "etcd_disk_wal_fsync_duration_seconds_count ";
  static final List<String> METRICS = List.of(SUM, COUNT);

  private static final long USUAL_MILLIS = 30_000;
  private static final long LIFETIME_MILLIS = 10_000;

  private final RecentSyncs syncs;
  private final LongSupplier clock;
  private double seconds = Double.NaN;
  private double count = Double.NaN;
  private long readAt = -USUAL_MILLIS;
  private long readIndex;
  private volatile long syncedAt;

  WalSyncs(Timers timers, LongSupplier clock) {
    this.syncs = new RecentSyncs(timers);
    this.clock = clock;
  }

  /**
   * Scrapes etcd's metrics if a scrape is due.
   *
   * @param index the last known index of etcd's Raft log
   */
  void measure(long index, BooleanSupplier waitsForDisk, Supplier<List<String>> metrics) {
    long now = clock.getAsLong();
    if (isSuspect()
        || (index != readIndex && now - readAt >= USUAL_MILLIS)
        || waitsForDisk.getAsBoolean()) {
      readAt = now;
      readIndex = index;
      take(metrics.get());
    }
  }

  private void take(List<String> lines) {
    double nextSeconds = value(lines, SUM);
    double nextCount = value(lines, COUNT);
    if (nextCount > count && nextSeconds >= seconds) {
      if (!isCurrent()) {
        syncs.clear();
      }
      syncs.add(
          Duration.ofMillis(Math.round(1000 * (nextSeconds - seconds) / (nextCount - count))));
      syncedAt = clock.getAsLong();
    }
    seconds = nextSeconds;
    count = nextCount;
  }

  private static double value(List<String> lines, String name) {
    try {
      return lines.stream()
          .filter(line -> line.startsWith(name))
          .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
          .findFirst()
          .orElse(Double.NaN);
    } catch (NumberFormatException e) {
      return Double.NaN;
    }
  }

  /** Discards the measurements so far, and ignores the syncs up to the next scrape. */
  void forget() {
    syncs.clear();
    count = Double.NaN;
    readAt = -USUAL_MILLIS;
  }

  private boolean isCurrent() {
    return clock.getAsLong() - syncedAt < LIFETIME_MILLIS;
  }

  boolean isSuspect() {
    return isCurrent() && syncs.areSuspect();
  }

  long medianMillis() {
    return isCurrent() ? syncs.median() : Measurements.UNKNOWN;
  }
}
