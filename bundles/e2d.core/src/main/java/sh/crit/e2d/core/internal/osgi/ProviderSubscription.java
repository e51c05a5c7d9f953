package sh.crit.e2d.core.internal.osgi;

import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Watching;

/**
 * A discovery provider's watch for changes. Starting and stopping the watch runs plugin code that
 * may hang, so neither blocks the subscriber indefinitely. Thread-safe.
 */
final class ProviderSubscription implements Watching {
  private static final Logger LOG = LoggerFactory.getLogger(ProviderSubscription.class);

  /**
   * How long to wait for the watch to stop. Closing waits because the provider may be about to be
   * unregistered, and its watch should stop first.
   */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final String type;
  private Watching watching;
  private boolean ended;

  /** Creates a subscription whose watch has not started yet. */
  ProviderSubscription(String type) {
    this.type = type;
  }

  /**
   * Starts the watch, however long that takes. Stops it again if the subscription was closed
   * meanwhile.
   */
  void begin(Supplier<Watching> watch) {
    if (isEnded()) {
      return;
    }
    try {
      Watching begun = watch.get();
      if (begun != null && !keep(begun)) {
        begun.close();
      }
    } catch (RuntimeException | Error e) {
      LOG.warn(
          "the discovery provider '{}' cannot watch for changes; it is asked every minute instead",
          type,
          e);
    }
  }

  private synchronized boolean isEnded() {
    return ended;
  }

  private synchronized boolean keep(Watching begun) {
    watching = ended ? null : begun;
    return !ended;
  }

  private synchronized Watching take() {
    ended = true;
    Watching taken = watching;
    watching = null;
    return taken;
  }

  @Override
  public void close() {
    Watching begun = take();
    if (begun == null) {
      return;
    }
    Thread thread = DaemonThreads.start("e2d-unwatch-" + type, () -> end(begun));
    try {
      thread.join(CLOSE_TIMEOUT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void end(Watching begun) {
    try {
      begun.close();
    } catch (RuntimeException | Error e) {
      LOG.warn("the discovery provider '{}' failed to end its watch", type, e);
    }
  }
}
