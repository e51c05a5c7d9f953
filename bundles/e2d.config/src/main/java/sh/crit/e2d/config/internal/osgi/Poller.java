package sh.crit.e2d.config.internal.osgi;

import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.internal.runtime.Loop;

/** Runs checks at intervals, one after the other, on a thread of its own. */
final class Poller implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Poller.class);

  /**
   * How long a round of checks may take. A check may wait for name servers, and for the bundles
   * that apply a new configuration.
   */
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  private final Loop loop = new Loop("the check for a changed configuration", PATIENCE, LOG::error);

  Poller(Duration interval, List<Runnable> checks) {
    List<Runnable> all = List.copyOf(checks);
    loop.start("e2d-config-watch", interval, interval, () -> all.forEach(Poller::run));
  }

  private static void run(Runnable check) {
    try {
      check.run();
    } catch (RuntimeException | Error e) {
      // A failed check must not stop the others, even after a stack overflow or a missing class.
      LOG.error("cannot check for changes of the configuration", e);
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
