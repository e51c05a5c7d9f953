package sh.crit.e2d.plugins.internal.deploy;

import java.time.Duration;

/**
 * Timeouts for changes of bundles.
 *
 * @param call the time for a start or a stop
 * @param offer the time within which a replacement has to provide the services of the previous
 *     version
 */
public record DeployTimeouts(Duration call, Duration offer) {
  /** The timeouts of e2d; tests use shorter ones. */
  public static final DeployTimeouts USUAL =
      new DeployTimeouts(Duration.ofSeconds(15), Duration.ofSeconds(10));
}
