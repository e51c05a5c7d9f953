package sh.crit.e2d.snapshot.internal.catalog;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.internal.snapshot.RestoreView.Phase;
import sh.crit.e2d.spi.storage.Condition;

/**
 * The durations that the last restore test measured, excluding its pauses. They are stored as a
 * separate object in the backup store, because retention may delete the tested backup within an
 * hour. The record's components are the JSON fields.
 *
 * <p>The test measures a single node. A restore takes longer if the nodes share a disk or a network
 * link to the store, or get the database from each other. A test with few incremental backups
 * (changes) says little about a restore with many.
 *
 * @param time when the test ended, ISO-8601 in UTC
 * @param changesMillis the time for reading and applying the changes
 * @param startMillis the time for creating the data directory and starting etcd
 */
public record RestorePace(
    String time, RestoreSize size, long downloadMillis, long changesMillis, long startMillis) {
  private static final Logger LOG = LoggerFactory.getLogger(RestorePace.class);

  /**
   * A measurement shorter than this is mostly noise, and says little about the speed of longer
   * work.
   */
  private static final double SIGNIFICANT_MILLIS = 1000;

  public RestorePace {
    time = Instant.parse(time).truncatedTo(ChronoUnit.SECONDS).toString();
    if (LongStream.of(
            size.databaseBytes(),
            size.chunks(),
            size.changeBytes(),
            size.revisions(),
            downloadMillis,
            changesMillis,
            startMillis)
        .anyMatch(figure -> figure < 0 || figure > 1L << 50)) {
      throw new IllegalArgumentException("has an invalid number");
    }
  }

  /** Returns the stored durations. A failure to read them yields empty, as they are optional. */
  public static Optional<RestorePace> read(Catalog catalog) {
    try {
      String text = SmallObjects.read(catalog.store(), catalog.names().pace());
      return Optional.ofNullable(Gsons.COMPACT.fromJson(text, RestorePace.class));
    } catch (E2dException | RuntimeException e) {
      LOG.debug("the times of the last restore test are not known", e);
      return Optional.empty();
    }
  }

  /** Replaces the stored durations. A failure is only logged. */
  public void write(Catalog catalog) {
    try {
      SmallObjects.write(
          catalog.store(), catalog.names().pace(), Gsons.COMPACT.toJson(this), Condition.NONE);
    } catch (E2dException e) {
      LOG.warn("the times of the restore test are not stored: {}", e.getMessage());
    }
  }

  /** Estimates how long a restore of the given size takes, including the start of etcd. */
  public Duration untilServing(RestoreSize now) {
    return bounded(
        now.usualMillis(Phase.DOWNLOADING) * slowness(Phase.DOWNLOADING, now)
            + now.usualChangesMillis() * slowness(Phase.APPLYING, now)
            + now.usualStartMillis() * slowness(Phase.CREATING, now));
  }

  /**
   * Estimates how long each phase of a restore takes. Without a restore test, a typical machine is
   * assumed.
   */
  public static Map<Phase, Duration> forecast(Optional<RestorePace> test, RestoreSize now) {
    Map<Phase, Duration> times = new EnumMap<>(Phase.class);
    for (Phase phase : Phase.values()) {
      times.put(
          phase,
          bounded(
              now.usualMillis(phase) * test.map(pace -> pace.slowness(phase, now)).orElse(1.0)));
    }
    return times;
  }

  private static Duration bounded(double millis) {
    return Duration.ofMillis(Math.min(Integer.MAX_VALUE, Math.round(millis)));
  }

  /** Returns the factor by which a phase takes longer here than on a typical machine. */
  private double slowness(Phase phase, RestoreSize now) {
    return switch (phase) {
      case DOWNLOADING -> ratio(downloadMillis, size.usualMillis(phase), now.usualMillis(phase));
      case CHECKING, APPLYING ->
          ratio(changesMillis, size.usualChangesMillis(), now.usualChangesMillis());
      case CREATING -> ratio(startMillis, size.usualStartMillis(), now.usualStartMillis());
    };
  }

  /**
   * Returns the slowdown relative to a typical machine. The measured slowdown applies up to the
   * size of the test. For work beyond that size, it is moved towards 1, and more so for a shorter
   * test.
   */
  private static double ratio(long measured, long usualThen, long usualNow) {
    if (usualNow <= usualThen) {
      return (double) measured / Math.max(1, usualThen);
    }
    double beyond = (measured + SIGNIFICANT_MILLIS) / (usualThen + SIGNIFICANT_MILLIS);
    return (measured + beyond * (usualNow - usualThen)) / usualNow;
  }
}
