package sh.crit.e2d.itests.chaos.pods;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import sh.crit.e2d.itests.chaos.net.Network;

/** A Kubernetes whose control plane is real, and whose kubelet, DNS and proxy are played. */
final class PlayedCluster {
  final Journal journal = new Journal();
  final Path home;
  final Path chart;
  final Path dir;
  final ControlPlane api;
  final PlayedServices services;
  final PlayedKubelet kubelet;

  private final int speed;

  /**
   * Starts all parts.
   *
   * @param home the appliance, which is the content of every image
   * @param speed by which the waits of the played parts are divided
   */
  PlayedCluster(Path home, Path chart, Path dir, int speed)
      throws IOException, GeneralSecurityException {
    this.home = home;
    this.chart = chart;
    this.dir = dir;
    this.speed = speed;
    Network network = new Network();
    api = new ControlPlane(home, dir.resolve("control-plane"), journal);
    services = new PlayedServices(this);
    kubelet = new PlayedKubelet(this, network);
  }

  Duration seconds(long count) {
    return Duration.ofSeconds(count).dividedBy(speed);
  }
}
