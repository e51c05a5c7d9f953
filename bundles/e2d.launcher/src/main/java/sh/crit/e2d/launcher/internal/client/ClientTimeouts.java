package sh.crit.e2d.launcher.internal.client;

import java.time.Duration;

/**
 * The timeouts of a client. A running e2d process accepts a request at once, whatever its etcd
 * does; the answer may depend on the cluster.
 *
 * @param taken the time for e2d to accept the request
 * @param answered the time for each further part of the answer, such as a progress line; zero for
 *     no limit
 */
public record ClientTimeouts(Duration taken, Duration answered) {
  public static final ClientTimeouts USUAL =
      new ClientTimeouts(Duration.ofSeconds(10), Duration.ofSeconds(60));

  /** For an operation, which may take e2d up to two minutes, or for a slow store. */
  public static final ClientTimeouts OPERATION =
      new ClientTimeouts(Duration.ofSeconds(10), Duration.ofMinutes(3));

  /** For work with much data, which reports its progress. */
  public static final ClientTimeouts WORK = USUAL.untilAnswered();

  /** For work that takes long and must not be interrupted. */
  ClientTimeouts untilAnswered() {
    return new ClientTimeouts(taken, Duration.ZERO);
  }
}
