package sh.crit.e2d.cloud.hetzner.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.testkit.sim.ProviderCluster;

/** Five nodes with the real engine and client, against the lowest rate limit of all clouds. */
class HetznerClusterSimTest {
  private final FakeHetzner cloud = new FakeHetzner();
  private final List<HetznerLabels> providers = new ArrayList<>();
  private final ProviderCluster cluster =
      new ProviderCluster(5, Map.of("selector", "etcd=prod"), this::provider);

  HetznerClusterSimTest() throws IOException {
    cloud.nanos = cluster::nanos;
  }

  private HetznerLabels provider(LongSupplier nanos) {
    HetznerLabels provider =
        new HetznerLabels(
            Map.of(HetznerLabels.TOKEN, FakeHetzner.TOKEN, HetznerLabels.ENDPOINT, cloud.url()),
            nanos);
    providers.add(provider);
    return provider;
  }

  @AfterEach
  void end() {
    providers.forEach(HetznerLabels::stop);
    cloud.close();
  }

  private void launch(int... nodes) {
    for (int node : nodes) {
      cloud.add("10.0.0." + node, "etcd=prod");
    }
    cluster.start(nodes);
  }

  private void assertWaitsBelowAThird() {
    assertFalse(cluster.runs());
    assertTrue(cloud.asked.size() < FakeHetzner.HOURLY_LIMIT / 3, cloud.asked.size() + " requests");
  }

  private void assertRunsWithin(int limit) {
    int seconds = cluster.awaitRunning();
    assertTrue(seconds <= limit, seconds + " s");
  }

  /** The most expensive wait, because each node also looks up each of the five old machines. */
  @Test
  void anHourOfWaitingForUnlistedMachinesTakesLessThanAThird() {
    launch(1, 2, 3, 4, 5);
    cluster.awaitRunning();
    cluster.pass(60);
    cluster.stop(1, 2, 3, 4, 5);
    cloud.servers.forEach(server -> server.putAll(Map.of("status", "off", "labels", Map.of())));
    cloud.asked.clear();
    launch(6, 7, 8, 9, 10);
    cluster.pass(3600);
    assertWaitsBelowAThird();
  }

  @Test
  void aLateNodeEndsTheSlowPolling() {
    launch(1, 2, 3, 4);
    cluster.pass(135);
    launch(5);
    assertRunsWithin(8);
  }

  @Test
  void recoversFromDeletedServersAtTheUsualPace() {
    launch(1, 2, 3, 4, 5);
    assertRunsWithin(8);
    cluster.pass(120);
    cluster.destroy(3, 4, 5);
    cloud.servers.subList(2, 5).clear();
    launch(6, 7, 8);
    assertRunsWithin(42);
  }

  @Test
  void recoversAtTheUsualPaceAfterALongWait() {
    launch(1, 2, 3, 4, 5);
    cluster.awaitRunning();
    cluster.pass(30);
    cluster.stop(3, 4, 5);
    cluster.pass(200);
    cluster.destroy(3, 4, 5);
    cloud.servers.subList(2, 5).clear();
    launch(6, 7, 8);
    assertRunsWithin(42);
  }
}
