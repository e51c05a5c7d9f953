package sh.crit.e2d.etcd.client.internal.changes;

import io.etcd.jetcd.options.GetOption;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * Waits for a slow request to take effect in an etcd that has no other writer. etcd reports a
 * timeout after seven seconds, but continues to process the request.
 */
final class SlowRequest {

  private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();

  /**
   * If etcd answers other requests for this long and the slow request has still had no effect, the
   * request is considered dropped.
   */
  private static final long DROPPED_NANOS = Duration.ofMinutes(1).toNanos();

  private SlowRequest() {}

  /** Checks whether a request has taken effect. */
  interface Effect {
    boolean isThere(long revision) throws E2dException;
  }

  /** Revokes a lease with any number of keys, and returns the resulting revision. */
  static long revoke(UnaryCalls calls, long lease) throws E2dException {

    try {
      return calls.leases().revoke(lease);
    } catch (E2dException e) {
      return await(calls, e, revision -> !calls.leases().list().contains(lease));
    }
  }

  /**
   * Waits for a request that timed out to take effect, for at most {@code calls.deadline()}.
   *
   * @param failure the request's exception, which is rethrown unless it is a timeout and the
   *     request then takes effect
   * @return the revision after the request took effect
   */
  static long await(UnaryCalls calls, E2dException failure, Effect effect) throws E2dException {
    long begin = System.nanoTime();
    long idleSince = begin;
    while (failure.code() == ErrorCode.NO_QUORUM
        && System.nanoTime() - begin < calls.deadline().toNanos()
        && System.nanoTime() - idleSince < DROPPED_NANOS) {
      try {
        if (effect.isThere(revision(calls))) {
          return revision(calls);
        }
      } catch (E2dException e) {
        if (e.code() != ErrorCode.NO_QUORUM) {
          throw e;
        }
        idleSince = System.nanoTime();
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    throw failure;
  }

  /**
   * Returns the current revision. Uses a linearizable read, which etcd answers only after it has
   * applied all committed entries.
   */
  private static long revision(UnaryCalls calls) throws E2dException {
    return calls
        .get(RevisionEncoder.ZERO, GetOption.builder().withCountOnly(true))
        .getHeader()
        .getRevision();
  }
}
