package sh.crit.e2d.discovery.file.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Watching;

/**
 * Checks a file at intervals, and reports a change once the file stays the same. Unlike the
 * kernel's notifications, this also works for links anywhere in the path and for network file
 * systems.
 */
final class PeerFileWatch implements Watching {
  private static final Logger LOG = LoggerFactory.getLogger(PeerFileWatch.class);

  private final Path file;
  private final Duration interval;
  private final Runnable changed;
  private final CountDownLatch closed = new CountDownLatch(1);

  private PeerFileWatch(Path file, Duration interval, Runnable changed) {
    this.file = file;
    this.interval = interval;
    this.changed = changed;
  }

  static PeerFileWatch start(Path file, Duration interval, Runnable changed) {
    PeerFileWatch watch = new PeerFileWatch(file, interval, changed);
    Optional<PeerFile.Stamp> first = watch.look();
    Thread thread = new Thread(() -> watch.run(first), "e2d-peers-file");
    thread.setDaemon(true);
    thread.start();
    return watch;
  }

  private void run(Optional<PeerFile.Stamp> first) {
    Optional<PeerFile.Stamp> reported = first;
    Optional<PeerFile.Stamp> before = first;
    try {
      while (!closed.await(interval.toNanos(), TimeUnit.NANOSECONDS)) {
        Optional<PeerFile.Stamp> now = look();
        if (now.equals(before) && !now.equals(reported)) {
          reported = now;
          LOG.info("{} has changed", file);
          changed.run();
        }
        before = now;
      }
    } catch (InterruptedException e) {
      LOG.debug("interrupted, {} is no longer watched", file);
    }
  }

  /** Returns the file's identity; empty if it cannot be read. */
  private Optional<PeerFile.Stamp> look() {
    try {
      return Optional.of(PeerFile.Stamp.of(file));
    } catch (IOException e) {
      LOG.debug("{} cannot be examined: {}", file, e.toString());
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
