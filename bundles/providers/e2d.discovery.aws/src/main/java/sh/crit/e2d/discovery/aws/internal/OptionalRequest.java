package sh.crit.e2d.discovery.aws.internal;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * An AWS request that a node can work without, since the node may lack the permission or a network
 * route to the service. In those cases the request is retried only rarely. Thread-safe.
 */
final class OptionalRequest {
  private static final Logger LOG = LoggerFactory.getLogger(OptionalRequest.class);
  private static final long SHORTEST = Duration.ofSeconds(2).toNanos();
  private static final long LONGEST = Duration.ofMinutes(5).toNanos();

  private final String name;
  private final LongSupplier nanos;
  private boolean answered;
  private boolean denied;
  private long pauseNanos;
  private long failedNanos;

  /** Sends the request. */
  interface Sender<T> {
    T send() throws E2dException;
  }

  OptionalRequest(String name, LongSupplier nanos) {
    this.name = name;
    this.nanos = nanos;
  }

  /** Returns the response; empty if the permission is missing. */
  synchronized <T> Optional<T> ifAllowed(Sender<T> sender) throws E2dException {
    if (denied && pauses()) {
      return Optional.empty();
    }
    try {
      denied = false;
      T answer = sender.send();
      answered = true;
      pauseNanos = 0;
      return Optional.of(answer);
    } catch (E2dException e) {
      if (!AwsErrors.isDenied(e)) {
        throw e;
      }
      denied = true;
      pause(LONGEST, "is not allowed");
      return Optional.empty();
    }
  }

  /**
   * Returns the response; empty if the permission is missing, or if the service is unreachable and
   * has never responded. If it has responded before, an unreachable service causes an exception.
   */
  synchronized <T> Optional<T> ifAvailable(Sender<T> sender) throws E2dException {
    if (pauses()) {
      return Optional.empty();
    }
    try {
      return ifAllowed(sender);
    } catch (E2dException e) {
      if (answered || e.code() != ErrorCode.UNREACHABLE) {
        throw e;
      }
      pause(Math.min(LONGEST, Math.max(SHORTEST, 2 * pauseNanos)), "is not available");
      return Optional.empty();
    }
  }

  /** Whether the request has failed only a few times, and will be retried within seconds. */
  synchronized boolean isRetriedSoon() {
    return pauseNanos > 0 && pauseNanos <= 8 * SHORTEST;
  }

  private boolean pauses() {
    return pauseNanos > 0 && nanos.getAsLong() - failedNanos < pauseNanos;
  }

  private void pause(long length, String why) {
    if (pauseNanos == 0) {
      LOG.info("{} {}; e2d doctor explains what that means for this node", name, why);
    }
    pauseNanos = length;
    failedNanos = nanos.getAsLong();
  }
}
