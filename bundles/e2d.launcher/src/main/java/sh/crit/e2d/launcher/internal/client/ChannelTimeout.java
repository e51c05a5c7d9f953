package sh.crit.e2d.launcher.internal.client;

import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.concurrent.DaemonThreads;

/**
 * Closes a channel after a timeout. This aborts blocking connects and reads, which have no timeout
 * of their own.
 */
final class ChannelTimeout {
  private static final Logger LOG = LoggerFactory.getLogger(ChannelTimeout.class);

  private final SocketChannel channel;
  private long until;
  private boolean over;
  private boolean expired;

  private ChannelTimeout(SocketChannel channel) {
    this.channel = channel;
  }

  static ChannelTimeout over(SocketChannel channel, Duration time) {
    ChannelTimeout watch = new ChannelTimeout(channel);
    watch.allow(time);
    DaemonThreads.start("control-deadline", watch::run);
    return watch;
  }

  /** Restarts the timeout with this duration. */
  synchronized void allow(Duration time) {
    until = System.nanoTime() + time.toNanos();
    notifyAll();
  }

  /** Cancels the timeout: the channel stays open. */
  synchronized void end() {
    over = true;
    notifyAll();
  }

  /** Whether the timeout closed the channel. */
  synchronized boolean expired() {
    return expired;
  }

  private synchronized void run() {
    try {
      while (!over) {
        long left = until - System.nanoTime();
        if (left > 0) {
          TimeUnit.NANOSECONDS.timedWait(this, left);
        } else {
          over = true;
          expired = true;
          channel.close();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (java.io.IOException e) {
      LOG.debug("The channel does not close", e);
    }
  }
}
