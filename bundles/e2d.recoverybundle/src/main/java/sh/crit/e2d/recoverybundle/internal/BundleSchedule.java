package sh.crit.e2d.recoverybundle.internal;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.concurrent.Backoff;
import sh.crit.e2d.common.process.JavaInstallation;
import sh.crit.e2d.internal.notice.WarningSource;

/**
 * Makes recovery bundles on a schedule. The leader's node makes a bundle when the newest one at
 * {@code bundle.url} is one interval old, no matter which node made that one. One thread calls
 * {@link #tick}; any thread may read the warnings.
 *
 * <p>A fenced cluster makes no bundle.
 */
final class BundleSchedule implements WarningSource {
  private static final Logger LOG = LoggerFactory.getLogger(BundleSchedule.class);
  private static final Backoff RETRIES = new Backoff(Duration.ofMinutes(1), Duration.ofHours(1));
  private static final Duration GRACE = Duration.ofHours(1);

  private final BundleSettings settings;
  private final BundleSources sources;
  private final RecoveryBundles maker;
  private final InstantSource clock;
  private Instant next = Instant.MIN;
  private int failures;
  private volatile String failure = "";

  /** When the scheduled bundle last made progress; null if this node is not making one. */
  private volatile Instant working;

  BundleSchedule(
      BundleSettings settings, BundleSources sources, RecoveryBundles maker, InstantSource clock) {
    this.settings = settings;
    this.sources = sources;
    this.maker = maker;
    this.clock = clock;
  }

  /** Makes a recovery bundle if one is due. Never throws. */
  void tick() {
    Instant now = clock.instant();
    try {
      BundleSources.Maker node = sources.node();
      if (!node.due()) {
        failure = "";
        next = Instant.MIN;
      } else if (!now.isBefore(next)
          || next.isAfter(now.plus(settings.interval()).plus(RETRIES.max()))) {
        working = now;
        next = newest(node, now).plus(settings.interval());
        failure = "";
        failures = 0;
      }
    } catch (E2dException e) {
      failed(e.getMessage(), e);
    } catch (RuntimeException | LinkageError | VirtualMachineError e) {
      // Storage plugins are called here, and their exceptions must not stop the schedule.
      failed(JavaInstallation.describe(e), e);
    } finally {
      working = null;
    }
  }

  /** Makes a bundle if one is due, and returns the time of the newest bundle. */
  private Instant newest(BundleSources.Maker node, Instant now) throws E2dException {
    try (BundleFolder folder = BundleFolder.open(sources::open, settings, node.clusterId())) {
      Optional<Instant> newest =
          folder.newest(now).filter(time -> now.isBefore(time.plus(settings.interval())));
      if (newest.isPresent()) {
        return newest.get();
      }
    }
    return Instant.parse(maker.make(Optional.empty(), Optional.empty(), this::progress).time());
  }

  private void progress(String line) {
    working = clock.instant();
    LOG.debug("{}", line);
  }

  private void failed(String why, Throwable cause) {
    failure = "the scheduled recovery bundle cannot be created: " + why;
    LOG.warn("{}", failure);
    LOG.debug("the cause", cause);
    next =
        clock
            .instant()
            .plus(Collections.min(List.of(RETRIES.after(++failures), settings.interval())));
  }

  @Override
  public List<String> warnings() {
    Instant since = working;
    if (since != null && clock.instant().isAfter(since.plus(GRACE))) {
      return List.of(
          "the recovery bundle is overdue: it has made no progress since "
              + since.truncatedTo(ChronoUnit.SECONDS)
              + "; check the store at bundle.url");
    }
    String failed = failure;
    return failed.isEmpty() ? List.of() : List.of(failed);
  }
}
