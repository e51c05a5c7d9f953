package sh.crit.e2d.discovery.file.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Watching;

/**
 * Polls a file, and reports a change once the file has stopped changing. Unlike the kernel's
 * notifications, this also works for links anywhere in the path and for network file systems.
 */
final class PeerFilePoller implements Watching {
  private static final Logger LOG = LoggerFactory.getLogger(PeerFilePoller.class);

  private final Path file;
  private final Runnable changed;
  private final Loop loop = new Loop("the peer file check", Loop.BRIEF, LOG::error);
  private Optional<PeerFile.Stamp> reported;
  private Optional<PeerFile.Stamp> before;

  private PeerFilePoller(Path file, Runnable changed) {
    this.file = file;
    this.changed = changed;
    this.reported = currentStamp();
    this.before = reported;
  }

  static PeerFilePoller start(Path file, Duration interval, Runnable changed) {
    PeerFilePoller watch = new PeerFilePoller(file, changed);
    watch.loop.start("e2d-peers-file", interval, interval, watch::compare);
    return watch;
  }

  private void compare() {
    Optional<PeerFile.Stamp> now = currentStamp();
    if (now.equals(before) && !now.equals(reported)) {
      LOG.info("{} has changed", file);
      changed.run();
      reported = now;
    }
    before = now;
  }

  /** Returns the file's current fingerprint; empty if its attributes cannot be read. */
  private Optional<PeerFile.Stamp> currentStamp() {
    try {
      return Optional.of(PeerFile.Stamp.of(file));
    } catch (IOException e) {
      LOG.debug("{} cannot be examined: {}", file, e.toString());
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
