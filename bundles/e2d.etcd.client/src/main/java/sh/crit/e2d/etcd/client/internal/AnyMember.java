package sh.crit.e2d.etcd.client.internal;

import io.etcd.jetcd.api.StatusResponse;
import java.time.Duration;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * Runs operations on a cluster through one member at a time.
 *
 * <p>Every operation first requests a member's status, and skips the member if it is unreachable,
 * has no leader or is a learner. Skipping is safe, because nothing has been changed yet. If the
 * member stops responding later, it is unknown whether a change took effect. An operation that is
 * not repeatable is therefore never retried on another member, and gets all the remaining time
 * instead of one member's share.
 */
final class AnyMember {
  private final ChannelPool channels;
  private final List<String> fallback;

  /**
   * Does not connect yet.
   *
   * @param fallback the endpoints to try for a repeatable operation if none of its own endpoints
   *     was reachable
   */
  AnyMember(ChannelPool channels, List<String> fallback) {
    this.channels = channels;
    this.fallback = List.copyOf(fallback);
  }

  /** An operation on a usable member. */
  interface Work<T> {
    T at(String url, MemberCalls calls, StatusResponse status) throws E2dException;
  }

  /**
   * Runs the operation on the first usable member.
   *
   * @param repeatable whether it may run again on the next member after a failure
   */
  <T> T member(
      String operation, List<String> endpoints, Duration time, boolean repeatable, Work<T> work)
      throws E2dException {
    Deadline deadline = Deadline.after(time);
    try {
      return member(operation, endpoints, deadline, repeatable, work);
    } catch (E2dException e) {
      if (e.code() != ErrorCode.UNREACHABLE || !repeatable || fallback.isEmpty()) {
        throw e;
      }
      try {
        return member(operation, fallback, deadline, true, work);
      } catch (E2dException second) {
        throw e;
      }
    }
  }

  private <T> T member(
      String operation, List<String> endpoints, Deadline deadline, boolean repeatable, Work<T> work)
      throws E2dException {
    E2dException worst = null;
    for (int i = 0; i < endpoints.size() && !Thread.currentThread().isInterrupted(); i++) {
      String url = endpoints.get(i);
      boolean begun = false;
      try {
        MemberCalls calls =
            new MemberCalls(operation, url, channels, deadline.share(endpoints.size() - i));
        StatusResponse status = calls.status();
        checkUsable(operation, url, status);
        begun = true;
        return work.at(
            url, repeatable ? calls : new MemberCalls(operation, url, channels, deadline), status);
      } catch (E2dException e) {
        if (begun && !repeatable) {
          throw e;
        }
        worst = moreSpecific(worst, e);
      }
    }
    throw worst != null ? worst : noAnswer(operation, endpoints);
  }

  private static void checkUsable(String operation, String url, StatusResponse status)
      throws E2dException {
    if (status.getIsLearner()) {
      throw new E2dException(
          ErrorCode.REFUSED_FOR_NOW,
          operation,
          url,
          url + " is a learner and cannot answer for the cluster");
    }
    if (status.getLeader() == 0) {
      throw new E2dException(ErrorCode.NO_QUORUM, operation, url, url + " has no leader");
    }
  }

  /**
   * Returns the more informative failure. An error that a member reported is more informative than
   * an unreachable member.
   */
  private static E2dException moreSpecific(E2dException before, E2dException now) {
    return before == null || rank(now) > rank(before) ? now : before;
  }

  private static int rank(E2dException failure) {
    if (failure.getMessage().contains(EtcdErrors.WRONG_PASSWORD)) {
      return 4;
    }
    return switch (failure.code()) {
      case NO_QUORUM -> 3;
      case REFUSED_FOR_NOW -> 2;
      case UNREACHABLE -> 0;
      default -> 1;
    };
  }

  private static E2dException noAnswer(String operation, List<String> endpoints) {
    boolean interrupted = Thread.currentThread().isInterrupted();
    return new E2dException(
        interrupted ? ErrorCode.FAILED : ErrorCode.UNREACHABLE,
        operation,
        String.join(",", endpoints),
        interrupted ? "interrupted" : "no client URL to ask");
  }
}
