package sh.crit.e2d.plugins.internal.deploy;

import java.time.Duration;

/**
 * Timeouts for changing OSGi bundles.
 *
 * @param call how long starting or stopping a bundle may take
 * @param offer the time within which a replacement has to provide the services of the previous
 *     version
 */
public record DeployTimeouts(Duration call, Duration offer) {
  /** The production timeouts; tests use shorter ones. */
  public static final DeployTimeouts USUAL =
      new DeployTimeouts(Duration.ofSeconds(15), Duration.ofSeconds(10));
}
