package sh.crit.e2d.launcher.internal.client;

import java.time.Duration;

/**
 * The timeouts of a client. A running e2d process accepts a request immediately, regardless of the
 * state of etcd, but the answer may depend on the cluster.
 *
 * @param taken how long to wait for e2d to accept the request
 * @param answered how long to wait for each further part of the answer, such as a progress line;
 *     zero for no limit
 */
public record ClientTimeouts(Duration taken, Duration answered) {
  public static final ClientTimeouts USUAL =
      new ClientTimeouts(Duration.ofSeconds(10), Duration.ofSeconds(60));

  /**
   * For commands that access a slow backup store or run a cluster operation, which may take up to
   * two minutes.
   */
  public static final ClientTimeouts OPERATION =
      new ClientTimeouts(Duration.ofSeconds(10), Duration.ofMinutes(3));

  /** For commands that process a lot of data and report their progress. */
  public static final ClientTimeouts WORK = USUAL.untilAnswered();

  /** Removes the limit for the answer, for long-running work that must not be interrupted. */
  ClientTimeouts untilAnswered() {
    return new ClientTimeouts(taken, Duration.ZERO);
  }
}
